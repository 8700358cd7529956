package verify

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/mod/sumdb/note"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// signatureFlags are the flags that make `rondo verify` check signatures.
type signatureFlags struct {
	keys, checkpoints []string
	from              uint64
}

func (f *signatureFlags) addTo(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.keys, "public-key", nil, "file with the cluster's public key; repeat it if the key was replaced")
	flags.StringArrayVar(&f.checkpoints, "checkpoint", nil, "file with a checkpoint; repeat it to check that the newest extends the others")
	flags.Uint64Var(&f.from, "from", 0, "check signatures from the event with this number, if earlier ones are deleted or unsigned")
}

// newCheck reads the keys and checkpoints. A running cluster supplies a checkpoint itself.
func (f *signatureFlags) newCheck(hasFiles bool) (*signatureCheck, error) {
	switch {
	case len(f.keys) == 0 && (len(f.checkpoints) > 0 || f.from != 0):
		return nil, cli.UsageErrorf("--checkpoint and --from need --public-key; get the key with: rondo checkpoint key")
	case len(f.keys) > 0 && len(f.checkpoints) == 0 && hasFiles:
		return nil, cli.UsageErrorf("--public-key needs --checkpoint to verify files; get one with: rondo checkpoint")
	}
	c := &signatureCheck{from: f.from, contacts: map[string]string{}}
	for _, path := range f.keys {
		text, err := readTextFile(path)
		if err != nil {
			return nil, cli.UsageErrorf("--public-key: %w", err)
		}
		key, err := note.NewVerifier(text)
		if err != nil {
			return nil, cli.UsageErrorf("--public-key: %s is not a public key; save the output of: rondo checkpoint key", path)
		}
		c.keys = append(c.keys, key)
	}
	for _, path := range f.checkpoints {
		text, err := readTextFile(path)
		if err != nil {
			return nil, cli.UsageErrorf("--checkpoint: %w", err)
		}
		if err := c.openCheckpoint(path, extractCheckpoint(text)); err != nil {
			return nil, cli.UsageErrorf("--checkpoint: %s: %w; save the output of `rondo checkpoint`, or a checkpoint.signed event", path, err)
		}
	}
	return c, nil
}

// readTextFile undoes what editors and email do to a small text file.
func readTextFile(path string) (string, error) {
	text, err := os.ReadFile(path)
	return strings.TrimSpace(strings.ReplaceAll(strings.TrimPrefix(string(text), "\ufeff"), "\r\n", "\n")), err
}

// extractCheckpoint returns the signed note in text, which may also be a webhook's body or an API response.
func extractCheckpoint(text string) string {
	var body struct {
		Checkpoint string
		Data       struct{ Checkpoint string }
	}
	if json.Unmarshal([]byte(text), &body) == nil {
		return body.Checkpoint + body.Data.Checkpoint
	}
	return text + "\n"
}

// openCheckpoint keeps a checkpoint. A wrong signature is a finding, and only a wrong form is an error.
func (c *signatureCheck) openCheckpoint(name, signed string) error {
	parsed, err := parseCheckpoint(signed)
	switch signer := signerOf(signed); {
	case err != nil:
		return err
	case isNoteSignedBy(signed, c.keys):
		c.keep(name, parsed)
		return nil
	case signer == "" || slices.ContainsFunc(c.keys, func(key note.Verifier) bool { return formatKeyID(key.Name(), key.KeyHash()) == signer }):
		c.fail("%s was changed after it was signed; use another copy of it", name)
	default:
		c.fail("%s names another key, %s; if that is the cluster's current or former key, add it with --public-key", name, signer)
	}
	c.report.badCheckpoint = true
	return nil
}

// streamClusterEvents passes a cluster's events to add. With keys, it has the cluster sign a
// checkpoint, and reads the signed events up to that checkpoint's own.
func (c *signatureCheck) streamClusterEvents(ctx context.Context, api *client.Client, add func(*Event)) error {
	if len(c.keys) == 0 {
		return StreamClusterEvents(ctx, api, "0", add)
	}
	var signed struct{ Checkpoint, Event string }
	if _, err := api.Do(ctx, http.MethodPost, "/v1/checkpoints", struct{}{}, &signed); err != nil {
		return fmt.Errorf("get a checkpoint: %w", err)
	}
	if err := c.openCheckpoint("the cluster's checkpoint", signed.Checkpoint); err != nil {
		return fmt.Errorf("read the cluster's checkpoint: %w", err)
	}
	last, _ := ParseEventID(signed.Event)
	return streamEventsThrough(ctx, api, "0", last, add, client.Only(url.Values{"signed": {"true"}}))
}
