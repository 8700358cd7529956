package manifest

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// mayDeleteData reports whether a step deletes a resource, or changes a setting by which the cluster deletes data.
func (s Step) mayDeleteData() bool {
	retentionSettings := []string{catalog.Retention.Name, catalog.History.Name, catalog.Inactive.Name, catalog.Limits.Name}
	return s.Operation == Delete || slices.Contains(retentionSettings, s.Noun)
}

// confirmDeletions shows a plan that may delete data on standard error, and asks whether to apply it.
func (p *Plan) confirmDeletions(cmd *cobra.Command) error {
	if !slices.ContainsFunc(p.Steps, Step.mayDeleteData) {
		return nil
	}
	if err := p.Show(&cli.Printer{Out: cli.NewEscapingWriter(cmd.ErrOrStderr()), Format: cli.FormatTable}); err != nil {
		return err
	}
	if !cli.AskYesOrNo(cmd, "These changes can delete data, which cannot be undone. Continue?") {
		return cli.ErrDeclined
	}
	return nil
}
