package connector

import (
	"context"
	"maps"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

const setHelp = `Update the fields given as flags and leave the others unchanged. An empty value
removes a setting or secret.

When you change a secret, the old value remains valid for a day so that no
deliveries are rejected. Change it in Rondo first, then at the provider.

With -f, the file creates or replaces the connector. Secrets that it does not
mention are kept, and flags override the file.`

func setCommand(o *cli.Options) *cobra.Command {
	var g settingAndSecretFlags
	var name, inbox, address, file string
	opens, allowHost := true, false
	cmd := &cobra.Command{
		Use: "set CONNECTOR", Short: "Update a connector's settings or secrets", Long: setHelp, Args: cobra.ExactArgs(1),
		Example: `  rondo connector set whatsapp --secret app_secret                # prompts for the value
  rondo connector set chatwoot --setting assignments=write
  rondo connector set twilio --address https://rondo.example.com
  rondo connector set shop -f shop.yaml`,
	}
	f := cmd.Flags()
	f.StringVarP(&file, "file", "f", "", "JSON or YAML file with the body of a PUT request, or - for standard input")
	f.StringVar(&name, "name", "", "display name")
	f.StringVar(&inbox, "inbox", "", "inbox that receives the messages")
	f.StringVar(&address, "address", "", "URL at which the provider reaches Rondo (default: see rondo cluster url)")
	f.BoolVar(&opens, "opens", true, "if false, only link conversations that another connector has opened")
	f.BoolVar(&allowHost, "allow-host", false, allowHostHelp)
	g.addFlags(cmd)
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		body := cli.Doc{}
		for flag, value := range map[string]any{"name": name, "inbox": inbox, "opens": opens} {
			if f.Changed(flag) {
				body[flag] = value
			}
		}
		settings, err := g.settingsPatch()
		if err != nil {
			return err
		}
		if f.Changed("address") {
			settings[ingest.AddressSetting] = nil
			if address != "" {
				settings[ingest.AddressSetting] = deliveryURL(address, args[0])
			}
		}
		secrets, err := g.readSecrets(cmd)
		if err != nil {
			return err
		}
		if len(settings) > 0 {
			body["settings"] = settings
		}
		if len(secrets) > 0 {
			given := cli.Doc{}
			for name, value := range secrets {
				given[name] = value
			}
			body["secrets"] = given
		}
		captcha, _ := settings[store.CaptchaSetting].(string)
		allowCaptchaHost(cmd, o, captcha)
		switch {
		case file != "":
			err = replaceFromFile(cmd, o, args[0], file, body)
		case len(body) > 0:
			err = sendAndPrint(cmd, o, http.MethodPatch, args[0], body)
		case !allowHost:
			err = cli.UsageErrorf("nothing to set: specify at least one field flag; see: %s --help", cmd.CommandPath())
		}
		if err != nil || !allowHost {
			return err
		}
		return allowStoredHosts(cmd, o, args[0], secrets)
	}
	return cmd
}

// settingsPatch returns the --setting values as a patch, in which null removes a setting.
func (f *settingAndSecretFlags) settingsPatch() (cli.Doc, error) {
	values, err := f.readSettings()
	doc := cli.Doc{}
	for name, value := range values {
		doc[name] = value
		if value == "" {
			doc[name] = nil
		}
	}
	return doc, err
}

// replaceFromFile sends the file with PUT, after applying the flags.
func replaceFromFile(cmd *cobra.Command, o *cli.Options, id, file string, flags cli.Doc) error {
	text, err := readInput(cmd, file)
	if err != nil {
		return cli.UsageErrorf("--file: %w", err)
	}
	documents, err := cli.ParseDocuments(file, []byte(text))
	if err != nil {
		return err
	}
	if len(documents) != 1 {
		return cli.UsageErrorf("%s contains %d documents; expected one", file, len(documents))
	}
	value, err := cli.YAMLToValue(documents[0])
	if err != nil {
		return cli.UsageErrorf("read %s: %w", file, err)
	}
	doc, ok := value.(cli.Doc)
	if !ok {
		return cli.UsageErrorf("%s does not contain an object", file)
	}
	applyOverrides(doc, flags)
	return sendAndPrint(cmd, o, http.MethodPut, id, doc)
}

// applyOverrides merges flags into doc. A null value removes a setting.
func applyOverrides(doc, flags cli.Doc) {
	for name, override := range flags {
		parts, several := override.(cli.Doc)
		if !several {
			doc[name] = override
			continue
		}
		below, _ := doc[name].(cli.Doc)
		if below == nil {
			below = cli.Doc{}
			doc[name] = below
		}
		maps.Copy(below, parts)
		maps.DeleteFunc(below, func(_ string, v any) bool { return v == nil })
	}
}

func sendAndPrint(cmd *cobra.Command, o *cli.Options, method, id string, body cli.Doc) error {
	var raw []byte
	err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		meta, err := c.Do(ctx, method, connectorSpec{id: id}.path(), body, &raw, o.IdempotencyOptions()...)
		if err != nil || !o.Wait {
			return err
		}
		return cli.WaitForAllNodes(ctx, c, meta.Index)
	})
	if err != nil {
		return err
	}
	p := o.Printer(cmd)
	response, _ := cli.DecodeDoc(raw)
	p.PrintWarnings(response)
	if done, err := p.PrintIfStructured(raw); done || err != nil {
		return err
	}
	if p.Format == cli.FormatName {
		return p.Line("%s", id)
	}
	if err := p.Line("connector %s updated", id); err != nil || body["secrets"] == nil {
		return err
	}
	if response["polling"] != nil {
		return p.Line("Rondo polls with the new secret now. Check the result with: rondo connector test %s", id)
	}
	return p.Line("If you replaced a secret that verifies deliveries, the old value remains valid for a day. Update it at the provider now.")
}
