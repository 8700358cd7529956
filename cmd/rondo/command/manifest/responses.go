package manifest

import (
	"context"
	"fmt"
	"net/url"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// concurrentReads is the number of reads that share a round trip.
const concurrentReads = 128

// responses holds what was read about some resources, so that a plan or an export need not wait for each of them in turn.
type responses map[reference]response

type response struct {
	view cli.Doc
	err  error // the cluster's rejection
}

type readFunc func(context.Context, *client.Client, Resource) (cli.Doc, error)

// readEach stores the result of read for each resource. A rejection is such a result, and any other error ends all reads.
func (r responses) readEach(ctx context.Context, c *client.Client, resources []Resource, read readFunc) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentReads)
	var mu sync.Mutex
	done := 0
	for _, resource := range resources {
		group.Go(func() error {
			view, err := read(ctx, c, resource)
			if err != nil && !cli.IsRejection(err) {
				return fmt.Errorf("read %s: %w", resource.label(), err)
			}
			mu.Lock()
			defer mu.Unlock()
			r[resource.reference()] = response{view, err}
			done++
			cli.ReportProgress(ctx, "%s: %d of %d read so far", resource.Kind.Plural, done, len(resources))
			return nil
		})
	}
	return group.Wait()
}

// readViews reads the views that are not read yet. It first takes them from their lists, but from no more pages than single reads
// would need round trips, because the cluster may have far more resources than were asked for.
func (r responses) readViews(ctx context.Context, c *client.Client, refs []reference) error {
	for _, n := range catalog.ManifestResources {
		pages := len(r.selectUnread(refs, n)) / concurrentReads
		if pages > 0 && n != catalog.Calendar {
			views, err := listPages(ctx, c, n, url.Values{}, pages)
			if err != nil && !isForbidden(err) {
				return fmt.Errorf("list %s: %w", n.Plural, err)
			}
			for _, view := range views {
				r[reference{n, cli.FormatValue(view["id"])}] = response{view: view}
			}
		}
		if err := r.readEach(ctx, c, r.selectUnread(refs, n), fetchView); err != nil {
			return err
		}
	}
	return nil
}

// selectUnread returns, once each, the resources of a kind that have no response.
func (r responses) selectUnread(refs []reference, n *catalog.Resource) (unread []Resource) {
	isSelected := map[reference]bool{}
	for _, ref := range refs {
		if _, isRead := r[ref]; ref.kind == n && !isRead && !isSelected[ref] {
			isSelected[ref] = true
			unread = append(unread, ref.resource())
		}
	}
	return unread
}

func (r responses) get(ref reference) (cli.Doc, error) { return r[ref].view, r[ref].err }
