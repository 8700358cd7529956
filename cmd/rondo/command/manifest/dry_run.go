package manifest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/httpapi/client"
)

// dryRun carries out the plan on a copy of the cluster's state, and prints the steps that a real
// run would apply. It returns the error that would stop the real run, or else cli.ErrChanges if
// there are any steps, or a removal of access is kept.
func (p *Plan) dryRun(ctx context.Context, c *client.Client, out *cli.Printer, conversations string) error {
	if len(p.Steps) == 0 {
		p.warned.updateIneffectiveSettings(ctx, c, p.resources)
		p.warned.print(out)
		keepsRemoval := slices.ContainsFunc(p.remarks, func(remark resourceWarning) bool { return remark.code == revoked.Code })
		if err := p.Show(out); err != nil || !keepsRemoval {
			return err
		}
		return cli.ErrChanges
	}
	dry, end, err := client.DryRun(ctx, c)
	switch {
	case errors.Is(err, client.ErrNoDryRun):
		out.Warning("the cluster has not validated these changes: "+client.ErrNoDryRun.Error(), "not_validated")
	case err != nil:
		return fmt.Errorf("start the dry run: %w", err)
	default:
		defer end()
		if err := p.sendDryRun(ctx, dry, out, conversations); err != nil {
			return err
		}
	}
	if err := p.Show(out); err != nil {
		return err
	}
	return cli.ErrChanges
}

// sendDryRun sends the steps to a dry-run client. After a rejection it prints the steps before it.
func (p *Plan) sendDryRun(ctx context.Context, dry *client.Client, out *cli.Printer, conversations string) error {
	applied := 0
	p.isDryRun = true
	_, err := p.Apply(ctx, dry, conversations, func(step Step, response cli.Doc) {
		applied++
		p.warned.add(step, response)
	})
	if err == nil {
		p.warned.updateIneffectiveSettings(ctx, dry, p.resources)
	}
	p.warned.print(out)
	if err == nil {
		return nil
	}
	if out.Format == cli.FormatTable || out.Format == cli.FormatName {
		for _, step := range p.Steps[:applied] {
			err = errors.Join(err, step.show(out, "would be "+operationMarks[step.Operation].past))
		}
	}
	return err
}
