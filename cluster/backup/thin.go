package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// abandonedAfter is the age at which an incomplete file is deleted. It is generous because the
// writer may be slow.
const abandonedAfter = 2 * day

// Prune deletes the backups that rule does not keep, and the remains of interrupted backups.
func (p *Place) Prune(ctx context.Context, s *store.State, rule Rule) ([]Entry, error) {
	files, err := p.files.list(ctx)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", p, err)
	}
	dropped := rule.SelectExpired(parseEntries(files), s.ClusterID)
	var names []string
	for _, e := range dropped {
		names = append(names, e.Name, e.Name+checksumSuffix) // backup first: without its checksum file it would be listed as unverified
	}
	for _, f := range files {
		if time.Since(f.changed) > abandonedAfter && isAbandoned(f.name, files) {
			names = append(names, f.name)
		}
	}
	for _, name := range names {
		if err := p.files.remove(ctx, name); err != nil {
			return dropped, fmt.Errorf("remove %s from %s: %w", name, p, err)
		}
	}
	if b, ok := p.files.(*bucketStore); ok {
		if err := b.abortUploads(ctx, time.Now().Add(-abandonedAfter)); err != nil {
			return dropped, fmt.Errorf("abort incomplete uploads in %s: %w", p, err)
		}
	}
	return dropped, nil
}

// isAbandoned reports whether Rondo wrote the file and it belongs to no backup.
func isAbandoned(name string, files []objectInfo) bool {
	if !strings.HasPrefix(name, "rondo-") {
		return false
	}
	of, isSum := strings.CutSuffix(name, checksumSuffix)
	return strings.HasSuffix(name, partialSuffix) || isSum && !slices.ContainsFunc(files, func(f objectInfo) bool { return f.name == of })
}
