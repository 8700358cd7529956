package importer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// An importTarget is where rows are imported: the cluster or, in a dry run, a copy of its state.
type importTarget struct {
	*client.Client
	// readOnly is set in a dry run that could not get a copy. Client then reaches the real
	// cluster, so no write may be sent.
	readOnly bool
	isDryRun bool

	grouped *groupedAgent // set if the row's agent is created together with others, so that the row sends no request
}

// openTarget returns the target for the rows. A dry run on a copy differs from a real run only in its
// client, so it cannot predict anything else.
func openTarget(ctx context.Context, c *client.Client, out *cli.Printer, dry bool, timeout time.Duration) (to importTarget, end func(), err error) {
	if !dry {
		rows, end := client.Together(ctx, c)
		return importTarget{Client: rows}, end, nil
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer time.AfterFunc(timeout, func() { cancel(client.ErrNoDryRun) }).Stop()
	rows, endDryRun, err := client.DryRun(ctx, c)
	if err == nil {
		return importTarget{Client: rows, isDryRun: true}, func() { endDryRun(); cancel(nil) }, nil
	}
	cancel(err)
	if !errors.Is(context.Cause(ctx), client.ErrNoDryRun) {
		return importTarget{}, nil, fmt.Errorf("start the dry run: %w", err)
	}
	out.Warning("each row is only compared with the cluster's current data, so the real run may reject more: "+client.ErrNoDryRun.Error(), "not_validated")
	return importTarget{Client: c, readOnly: true, isDryRun: true}, func() {}, nil
}
