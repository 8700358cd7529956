package backup

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
)

// An ArchivedConversation is an archived conversation.
type ArchivedConversation struct {
	File        string // the archive file
	Destination *Destination
	JSON        []byte // the conversation at the time of archiving
}

// FindConversation returns the archived conversations with an id, oldest first; ids can be
// reused. If a conversation is in several files, the newest file wins. On error, the list covers
// the files that could be read.
func FindConversation(ctx context.Context, destinations []*Destination, id, identityFile string) ([]ArchivedConversation, error) {
	have, errs := conversationFiles(ctx, destinations)
	name, err := json.Marshal(id)
	if err != nil {
		return nil, fmt.Errorf("look for %q: %w", id, err)
	}
	prefix := fmt.Appendf(nil, `{"id":%s,`, name)
	var list []ArchivedConversation
	for _, f := range have {
		var failed error
		for _, destination := range f.destinations {
			found, err := destination.searchFile(ctx, f.name, identityFile, prefix)
			list = mergeNewerCopies(list, found)
			if failed = errors.Join(failed, err); err == nil {
				failed = nil
				break
			}
		}
		if failed != nil {
			errs = append(errs, failed)
		}
	}
	if more := len(errs) - maxReportedErrors; more > 0 {
		errs = append(errs[:maxReportedErrors], fmt.Errorf("%d more files could not be read", more))
	}
	return list, errors.Join(errs...)
}

// maxReportedErrors limits the read errors reported, which usually share one cause.
const maxReportedErrors = 5

// mergeNewerCopies adds the copies from a newer file. Copies with the same opening time are the same
// conversation.
func mergeNewerCopies(list, newer []ArchivedConversation) []ArchivedConversation {
	for _, c := range newer {
		at := slices.IndexFunc(list, func(old ArchivedConversation) bool { return openedAt(old) == openedAt(c) })
		if at < 0 {
			list = append(list, c)
			continue
		}
		list[at] = c
	}
	slices.SortStableFunc(list, func(a, b ArchivedConversation) int { return strings.Compare(openedAt(a), openedAt(b)) })
	return list
}

// openedAt returns the conversation's opening time, or "".
func openedAt(c ArchivedConversation) string {
	var row struct {
		OpenedAt string `json:"opened_at"`
	}
	_ = json.Unmarshal(c.JSON, &row) // search has validated the JSON
	return row.OpenedAt
}

// A locatedFile is a file and the destinations that have it.
type locatedFile struct {
	name         string
	destinations []*Destination
}

// conversationFiles lists the files with conversations, the oldest first.
func conversationFiles(ctx context.Context, destinations []*Destination) (list []locatedFile, errs []error) {
	for _, p := range destinations {
		files, err := p.files.list(ctx)
		if err != nil {
			errs = append(errs, fmt.Errorf("list %s: %w", p, err))
		}
		for _, f := range files {
			if !conversationsPattern.MatchString(f.name) {
				continue
			}
			at := slices.IndexFunc(list, func(known locatedFile) bool { return known.name == f.name })
			if at < 0 {
				at, list = len(list), append(list, locatedFile{name: f.name})
			}
			list[at].destinations = append(list[at].destinations, p)
		}
	}
	slices.SortFunc(list, func(a, b locatedFile) int { return strings.Compare(a.name, b.name) })
	return list, errs
}

// searchFile returns the lines of a file that start with begins.
func (p *Destination) searchFile(ctx context.Context, name, identityFile string, prefix []byte) (found []ArchivedConversation, err error) {
	body, err := p.read(ctx, name, identityFile)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	z, err := zstd.NewReader(&contextReader{ctx, body}, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, fmt.Errorf("read %s in %s: %w", name, p, err)
	}
	defer z.Close()
	lines := bufio.NewReader(z)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) && len(line) == 0 {
			return found, nil
		}
		if err == nil && bytes.HasPrefix(line, prefix) && !json.Valid(line) {
			err = ErrDamaged
		}
		if err != nil {
			return found, fmt.Errorf("read %s in %s: %w", name, p, err)
		}
		if bytes.HasPrefix(line, prefix) {
			found = append(found, ArchivedConversation{name, p, bytes.TrimSpace(line)})
		}
	}
}
