package resource

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// maxFileBytes is the maximum size of a file passed with -f.
const maxFileBytes = 1 << 20

// A writeOperation holds the state of a create or set command.
type writeOperation struct {
	o      *cli.Options
	kind   *catalog.Resource
	create bool
	file   string
	texts  map[string]*string // by flag
	lists  map[string]*[]string

	shortcut bool   // the resource kind's shortcut flag is set
	template string // the name of a ready webhook template
	console  string // the URL to which the template links

	defaultsClosingTime bool // --worked-elsewhere without --close-inactive
	workedElsewhere     bool

	previous cli.Doc // the resource as updateFields read it; nil if it read none
}

// writeCommand returns create, which fails if the resource exists, or set, which changes the
// fields given as flags.
func writeCommand(o *cli.Options, n *catalog.Resource, create bool) *cobra.Command {
	w := &writeOperation{o: o, kind: n, create: create, texts: map[string]*string{}, lists: map[string]*[]string{}}
	one := "a " + n.Name
	if strings.ContainsAny(n.Name[:1], "aeiou") {
		one = "an " + n.Name
	}
	cmd := &cobra.Command{Use: "set ID", Args: cobra.ExactArgs(1), Short: "Change " + one,
		Long: "Update the fields given as flags and leave the others unchanged. The " + n.Name + " must\nexist. " +
			"With -f, the file replaces the whole " + n.Name + ", and flags override the\nfile. An empty flag (--email=) restores the default."}
	if create {
		cmd = &cobra.Command{Use: "create ID", Args: cobra.ExactArgs(1), Short: "Create " + one,
			Long: "Create " + one + " from flags or from a file (-f). Flags override the file. The\nname defaults to the id. The command fails if the id already exists."}
	}
	cmd.ValidArgsFunction = completeArgs(o, n.Plural)
	cmd.Flags().StringVarP(&w.file, "file", "f", "", "JSON or YAML file with the body of a PUT request, or - for standard input")
	for _, f := range n.Fields {
		w.addFieldFlag(cmd, f)
	}
	if create {
		for _, f := range n.WriteOnly {
			w.addFieldFlag(cmd, f)
		}
	}
	if s, has := shortcuts[n]; has && (create || s.onSetCommand) {
		cmd.Flags().BoolVar(&w.shortcut, s.flag, false, s.help)
	}
	if n == catalog.Inbox {
		cmd.Flags().BoolVar(&w.workedElsewhere, catalog.WorkedElsewhereFlag, false, catalog.WorkedElsewhereHelp)
	}
	if n == catalog.Webhook {
		w.addTemplateFlag(cmd)
	}
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = w.run
	return cmd
}

func (w *writeOperation) addFieldFlag(cmd *cobra.Command, f catalog.Field) {
	if f.Flag == "" {
		return
	}
	help := f.Help
	if f.Choices != nil {
		help += ": " + strings.Join(f.Choices, ", ")
	}
	if catalog.IsRepeatable(f) {
		w.lists[f.Flag] = cmd.Flags().StringArray(f.Flag, nil, help)
		return
	}
	w.texts[f.Flag] = cmd.Flags().String(f.Flag, "", help)
	if f.Kind == catalog.Bool {
		cmd.Flags().Lookup(f.Flag).NoOptDefVal = "true"
	}
	f.SetFlagType(cmd.Flags().Lookup(f.Flag))
	completeField(cmd, w.o, f)
}

func (w *writeOperation) run(cmd *cobra.Command, args []string) error {
	flagValues, err := w.flagValues(cmd.Flags())
	if err != nil {
		return err
	}
	var whole cli.Doc
	if w.file != "" {
		if whole, err = readDocument(cmd.InOrStdin(), w.file); err != nil {
			return err
		}
		fieldErrors := w.kind.ConvertDurations(whole)
		fieldErrors = append(fieldErrors, w.kind.CheckPut(whole)...)
		if len(fieldErrors) > 0 {
			return fileValidationError(w.file, fieldErrors)
		}
	}
	if len(flagValues) == 0 && whole == nil && !w.create && !w.shortcut {
		return cli.UsageErrorf("nothing to set: specify a field flag or a file with -f; see: %s --help", cmd.CommandPath())
	}
	path := w.kind.Path() + "/" + url.PathEscape(args[0])
	created := w.create
	write := func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
		if w.create {
			doc := w.applyFlags(catalog.Merge(cli.Doc{"name": args[0]}, whole), flagValues)
			meta, err := c.Do(ctx, http.MethodPut, path, doc, raw, append(w.o.IdempotencyOptions(), client.IfMatch(0))...)
			return meta, alreadyExistsError(err, fmt.Sprintf("To change it, run: rondo %s set %s", w.kind.Name, args[0]))
		}
		if whole == nil {
			return w.updateFields(ctx, c, args[0], flagValues, raw)
		}
		if meta, err := c.Do(ctx, http.MethodGet, path, nil, nil); err != nil { // PUT would create a missing resource
			return meta, err
		}
		return c.Do(ctx, http.MethodPut, path, w.applyFlags(whole, flagValues), raw, w.o.IdempotencyOptions()...)
	}
	if w.shortcut {
		write = shortcuts[w.kind].wrap(write, catalog.Merge(whole, flagValues, cli.Doc{"id": args[0]}), cmd.ErrOrStderr())
	} else if w.kind == catalog.Team && w.create {
		write = withCreateAgentsHint(write)
	}
	show := func(p *cli.Printer, raw []byte) error {
		w.printLikelyMistakes(p, catalog.Merge(whole, flagValues), raw)
		w.printRemovedEntries(p, flagValues, raw)
		w.printImpliedChanges(p, flagValues, raw)
		return showWriteResult(w.kind, &created, flagValues)(p, raw)
	}
	if err = sendWrite(cmd, w.o, show, write); whole != nil {
		return err // errors in a file keep their JSON pointers
	}
	return rewriteErrorWithFlags(err, append([]catalog.Field{argField(0, "/id")}, w.kind.Fields...), cmd.Use)
}

// alreadyExistsError adds a title and a hint to the error for creating a resource that already exists.
func alreadyExistsError(err error, hint string) error {
	var problem *client.Problem
	if !errors.As(err, &problem) || problem.Status != http.StatusPreconditionFailed {
		return err
	}
	problem.Title = "Not created"
	return &cli.HintedError{Err: err, Hint: hint}
}

// flagValues returns the values of the given flags, by JSON pointer.
func (w *writeOperation) flagValues(flags *pflag.FlagSet) (map[string]any, error) {
	flagValues, err := w.loadTemplate()
	if err != nil {
		return nil, err
	}
	if flags.Changed(catalog.WorkedElsewhereFlag) {
		flagValues = catalog.WorkedElsewhereValues(w.workedElsewhere)
		w.defaultsClosingTime = w.workedElsewhere && !flags.Changed("close-inactive")
	}
	for _, f := range slices.Concat(w.kind.Fields, w.kind.WriteOnly) {
		if f.Flag == "" || !flags.Changed(f.Flag) {
			continue
		}
		var text string
		if list, ok := w.lists[f.Flag]; ok {
			text = strings.Join(*list, ",")
		} else {
			text = *w.texts[f.Flag]
		}
		if f.SeparateRequest { // the flag names the source of a secret
			secret, err := readSecretFlag(f, text)
			if err != nil {
				return nil, cli.UsageErrorf("--%s: %w", f.Flag, err)
			}
			flagValues[strings.TrimSuffix(f.Pointer, "_from")] = secret
			continue
		}
		value, err := f.Parse(text)
		if err != nil {
			return nil, err
		}
		var fieldErrors []catalog.ValidationError
		if fieldErrors = w.kind.CheckPut(catalog.Merge(cli.Doc{f.Pointer: value})); len(fieldErrors) > 0 {
			return nil, cli.UsageErrorf("--%s %s", f.Flag, fieldErrors[0].Message)
		}
		flagValues[f.Pointer] = value
	}
	return flagValues, w.checkWorkedElsewhere(flags, flagValues)
}

// readSecretFlag reads the secret whose source a flag names or, for a mapping, each secret by name.
func readSecretFlag(f catalog.Field, text string) (any, error) {
	if f.Kind != catalog.Mapping {
		return cli.ReadSecret(text)
	}
	parsed, _ := f.Parse(text) // its error would quote a secret that was passed by mistake
	secrets, _ := parsed.(cli.Doc)
	if len(secrets) == 0 {
		return nil, errors.New("use NAME=env:VARIABLE or NAME=FILE")
	}
	for name, source := range secrets {
		secret, err := cli.ReadSecret(cli.FormatValue(source))
		if err != nil {
			return nil, err
		}
		secrets[name] = secret
	}
	return secrets, nil
}

// maxUpdateAttempts is the maximum number of attempts when concurrent changes conflict.
const maxUpdateAttempts = 5

// updateFields changes the fields in flagValues (by JSON pointer) and leaves the others unchanged. The patch depends on
// the stored value, so it is retried on conflict.
func (w *writeOperation) updateFields(
	ctx context.Context, c *client.Client, id string, flagValues map[string]any, raw *[]byte,
) (*client.Meta, error) {
	n := w.kind
	path := n.Path() + "/" + url.PathEscape(id)
	for try := 1; ; try++ {
		var response []byte
		if meta, err := c.Do(ctx, http.MethodGet, path, nil, &response); err != nil {
			return meta, err
		}
		view, err := cli.DecodeDoc(response)
		if err != nil {
			return &client.Meta{}, err
		}
		match := catalog.RevisionOf(view)
		w.previous = view
		w.keepChosenClosingTime(flagValues, view)
		doc := w.applyFlags(n.WritableFields(view), flagValues)
		catalog.ClearConflictingRateFields(doc, catalog.Merge(flagValues))
		n.RemoveNulls(doc)
		method := http.MethodPut
		if match != 0 {
			method, doc = http.MethodPatch, catalog.BuildMergePatch(n.WritableFields(view), doc, catalog.Merge(flagValues))
		}
		meta, err := c.Do(ctx, method, path, doc, raw, append(w.o.IdempotencyOptions(), client.IfMatch(match))...)
		var problem *client.Problem
		if try < maxUpdateAttempts && errors.As(err, &problem) && problem.Status == http.StatusPreconditionFailed {
			continue
		}
		return meta, err
	}
}

// applyFlags returns base with the flags' values. A flag such as --field NAME=VALUE sets one key of a map, and NAME= removes it.
func (w *writeOperation) applyFlags(base, flagValues cli.Doc) cli.Doc {
	values := maps.Clone(flagValues)
	for _, f := range w.kind.Fields {
		given, _ := flagValues[f.Pointer].(cli.Doc)
		if f.Kind != catalog.Mapping || len(given) == 0 || w.template != "" { // an empty flag and a template replace the whole map
			continue
		}
		stored, _ := cli.Get(base, f.Pointer)
		kept, _ := stored.(cli.Doc)
		entries := catalog.Merge(kept, given)
		maps.DeleteFunc(entries, func(name string, _ any) bool { return given[name] == "" })
		values[f.Pointer] = entries
	}
	return catalog.Merge(base, values)
}

func fileValidationError(file string, fieldErrors []catalog.ValidationError) error {
	var b strings.Builder
	for _, s := range fieldErrors {
		fmt.Fprintf(&b, "\n  %s: %s", s.Pointer, s.Message)
	}
	return cli.UsageErrorf("%s is invalid:%s", file, b.String())
}

// readDocument reads a JSON or YAML object; - is standard input.
func readDocument(in io.Reader, file string) (cli.Doc, error) {
	data, err := readText(in, file)
	if err != nil {
		return nil, err
	}
	documents, err := cli.ParseDocuments(file, []byte(data))
	if err != nil {
		return nil, err
	}
	if len(documents) != 1 {
		return nil, cli.UsageErrorf("%s contains %d documents; expected one", file, len(documents))
	}
	v, err := cli.YAMLToValue(documents[0])
	if err != nil {
		return nil, cli.UsageErrorf("read %s: %w", file, err)
	}
	doc, ok := v.(cli.Doc)
	if !ok {
		return nil, cli.UsageErrorf("%s does not contain an object", file)
	}
	return doc, nil
}

// readText reads a file; - is standard input.
func readText(in io.Reader, file string) (string, error) {
	data, err := readLimited(in, file, maxFileBytes)
	return string(data), err
}

func readLimited(in io.Reader, file string, limit int64) ([]byte, error) {
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return nil, &cli.UsageError{Err: err}
		}
		defer f.Close()
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	if int64(len(data)) > limit {
		return nil, cli.UsageErrorf("%s is larger than %d bytes", file, limit)
	}
	return data, nil
}

// sendWrite sends a write request, honours --wait, and prints the response.
func sendWrite(cmd *cobra.Command, o *cli.Options, show func(*cli.Printer, []byte) error,
	send func(context.Context, *client.Client, *[]byte) (*client.Meta, error)) error {
	var raw []byte
	err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		meta, err := send(ctx, c, &raw)
		if err != nil || !o.Wait {
			return err
		}
		return cli.WaitForAllNodes(ctx, c, meta.Index)
	})
	if _, isLate := errors.AsType[*cli.WaitTimeoutError](err); err != nil && !isLate {
		return err
	}
	if showErr := showWithWarnings(o.Printer(cmd), raw, show); showErr != nil {
		return showErr
	}
	return err
}

func editCommand(o *cli.Options, n *catalog.Resource) *cobra.Command {
	var sets, unsets []string
	cmd := &cobra.Command{
		Use: "edit ID", Args: cobra.ExactArgs(1), Short: "Change individual fields by JSON pointer (PATCH)",
		Example:           "  rondo " + n.Name + " edit ID --set '/name=New name'",
		ValidArgsFunction: completeArgs(o, n.Plural),
	}
	cmd.Flags().StringArrayVar(&sets, "set", nil, "POINTER=VALUE, where VALUE is JSON or plain text (repeatable)")
	cmd.Flags().StringArrayVar(&unsets, "unset", nil, "POINTER of a field to reset to its default (repeatable)")
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		patch, err := buildPatch(sets, unsets)
		if err != nil {
			return err
		}
		if fieldErrors := n.ConvertDurations(patch); len(fieldErrors) > 0 {
			return fileValidationError("--set", fieldErrors)
		}
		path := n.Path() + "/" + url.PathEscape(args[0])
		return sendWrite(cmd, o, showPatchResult(n, changedPointers(sets, unsets)), func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
			return c.Do(ctx, http.MethodPatch, path, patch, raw, o.IdempotencyOptions()...)
		})
	}
	return cmd
}

// changedPointers returns the JSON pointers in --set and --unset.
func changedPointers(sets, unsets []string) []string {
	pointers := slices.Clone(unsets)
	for _, set := range sets {
		pointer, _, _ := strings.Cut(set, "=")
		pointers = append(pointers, pointer)
	}
	return pointers
}

func buildPatch(sets, unsets []string) (cli.Doc, error) {
	patch := cli.Doc{}
	for _, set := range sets {
		pointer, text, ok := strings.Cut(set, "=")
		if !ok || !strings.HasPrefix(pointer, "/") || len(pointer) < 2 {
			return nil, cli.UsageErrorf("--set is %q: use /pointer=value, such as /rotation/order=list", set)
		}
		value, err := cli.Decode([]byte(text))
		if err != nil || json.Unmarshal([]byte(text), new(any)) != nil {
			value = text // strings need no quotes
		}
		cli.Set(patch, pointer, value)
	}
	for _, pointer := range unsets {
		if !strings.HasPrefix(pointer, "/") || len(pointer) < 2 {
			return nil, cli.UsageErrorf("--unset is %q: use a JSON pointer such as /rotation/order", pointer)
		}
		cli.Set(patch, pointer, nil)
	}
	if len(patch) == 0 {
		return nil, cli.UsageErrorf("nothing to edit: use --set or --unset")
	}
	return patch, nil
}
