package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/fsm/shellword"
)

// SaveLostWrites writes the output of --missed for the data that a node has most recently moved aside for a
// successor. The files are stored with that data, because they name customers and must be deleted with it.
func SaveLostWrites(dataDir string, out io.Writer) error {
	lineage, _ := recovery.ReadLineage(dataDir) // without it, more events are listed
	for _, replaced := range recovery.ListReplacedDirectories(dataDir) {
		s, err := recovery.Read(replaced.Path)
		if errors.Is(err, recovery.ErrNoState) {
			continue
		}
		if err == nil {
			// After a reversal, the node's cluster continues the data that was once replaced.
			replaced.SharedIndex = max(replaced.SharedIndex, lineage.LastEntryFrom(s.State.ClusterID))
			err = writeLostFiles(s, replaced, out)
		}
		if err != nil {
			return fmt.Errorf("save the lost writes of %s: %w", replaced.Path, err)
		}
		break
	}
	return nil
}

func writeLostFiles(s *recovery.SurvivingNodeData, replaced recovery.ReplacedDirectory, out io.Writer) error {
	r := reportWriter{out: out}
	if !s.HasEventsAfter(replaced.SharedIndex) {
		r.printRow("lost events", "none")
		return r.err
	}
	if err := errors.Join(removal.SaveList(replaced.Path, s.State), storage.ChownToDirectoryOwner(replaced.Path)); err != nil {
		return err
	}
	eventsPath := filepath.Join(replaced.Path, recovery.LostEventsFile)
	requestsPath := filepath.Join(replaced.Path, recovery.LostRequestsFile)
	_, eventsErr := os.Stat(eventsPath)
	_, requestsErr := os.Stat(requestsPath)
	if eventsErr == nil && errors.Is(requestsErr, os.ErrNotExist) { // saving them again would ask for a second resend
		r.printRow("lost events", "listed in %s", eventsPath)
		r.printRow("to resend", "nothing, because the saved requests were deleted; to save them again, delete that list too")
		return r.err
	}
	warnOfDeletedEvents(out, s, replaced.SharedIndex)
	var events, requests bytes.Buffer
	err := errors.Join(
		printMissedEvents(&events, s, replaced.SharedIndex),
		printMissedRequests(&requests, out, s, replaced.SharedIndex),
		atomicfile.WriteFile(requestsPath, requests.Bytes(), 0o600),
	)
	if err == nil { // last, because this file shows that the requests were saved
		err = atomicfile.WriteFile(eventsPath, events.Bytes(), 0o600)
	}
	err = errors.Join(err, storage.ChownToDirectoryOwner(replaced.Path))
	if err != nil {
		return err
	}
	r.printRow("lost events", "listed in %s", eventsPath)
	if count := bytes.Count(requests.Bytes(), []byte("\n")); count > 0 {
		r.printRow("to resend", "%s: sudo rondo batch %s",
			cli.FormatCount(count, "request"), shellword.Quote(requestsPath))
		r.printRow("afterwards", "delete that file, which clears the notice in rondo cluster status")
	}
	return r.err
}
