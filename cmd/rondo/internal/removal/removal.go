// Package removal keeps what was removed from returning when a cluster goes back in time.
//
// Erasures, revocations and suspensions are recorded in removal lists, which are stored with the backups and with the
// data that a node has moved aside. FindMissing compares such a list with a state. A restore or recovery applies what
// Decide selects, before the node starts. After a rejoin or a reversal, an Enforcer applies the list that was moved aside.
//
// Invariant: a running cluster applies nothing from a backup destination unless an operator approves it, because it cannot
// tell its own lost history from a clone's. A Monitor only reports what the cluster lacks.
//
// Invariant: an entry removes only the contact, secret or grant of access that its own history knew. Applying a list
// again, at any later time, therefore undoes no later decision.
package removal

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A List is the union of some removal lists.
type List = backup.ErasureAndRevocationList

// FindMissing returns the entries of a list that are about the rows of s.
func FindMissing(s *store.State, list List) fsm.Removed {
	removed := fsm.Removed{Agents: list.AgentsToSuspend(s)}
	for _, c := range list.Contacts {
		row, found := fsm.FindErasedContact(s, store.ContactID(c.ID))
		mayBeSame := c.Created.IsZero() && row.CreatedMs <= c.Time.UnixMilli() // 0.18.0 lists no creation time
		if found && (mayBeSame || c.Created.UnixMilli() == row.CreatedMs) {
			removed.Contacts = append(removed.Contacts, store.ContactID(c.ID))
		}
	}
	for _, t := range list.Tokens {
		row, _ := s.Tokens.ByID(store.TokenID(t.Token))
		for _, secret := range row.Secrets {
			if t.Covers(secret) {
				revoked := fsm.RevokedSecrets{Token: row.ID, MadeBeforeMs: secret.SinceMs + 1, FromMs: t.Time.UnixMilli()}
				removed.Tokens = append(removed.Tokens, revoked)
			}
		}
	}
	return removed
}

func listCommands(s *store.State, list List, nowMs int64) []fsm.Command {
	return fsm.RemovalCommands(s, FindMissing(s, list), nowMs)
}

func withoutReinstatements(list List) List {
	list.Agents = slices.DeleteFunc(slices.Clone(list.Agents), func(a backup.AgentAccess) bool { return !a.Removed })
	return list
}

// withoutExpiries drops the tokens that expired before a time. A history that still has such a token has extended it.
func withoutExpiries(list List, beforeMs int64) List {
	list.Tokens = slices.DeleteFunc(slices.Clone(list.Tokens), func(t backup.RevokedSecrets) bool {
		return t.Expired && t.Time.UnixMilli() < beforeMs
	})
	return list
}

// DescribeWriter returns how a cluster describes itself in a list. A rollback without removals names no
// relatives, so that no later restore repeats their removals unasked.
func DescribeWriter(clusterID string, lineage recovery.Lineage) backup.ListWriter {
	writer := backup.ListWriter{Origin: backup.Origin{Cluster: clusterID}}
	if lineage.SkipsRemovalsUntilMs() == 0 {
		writer.Related = lineage.RelatedClusters()
	}
	return writer
}

// savedListFile is the removal list of a state that was moved aside. The sites may share no backup destination.
const savedListFile = "removed.json"

// SaveList stores the removals of s in the directory to which s was moved.
func SaveList(dir string, s *store.State) error {
	return writeJSON(filepath.Join(dir, savedListFile), backup.ListRemovals(s), 0o600)
}

// readJSON leaves into as it is if there is no file.
func readJSON(path string, into any) (found bool, err error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		return false, fmt.Errorf("read %s: %w", path, err)
	}
	return true, nil
}

func writeJSON(path string, value any, mode fs.FileMode) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	return atomicfile.WriteFile(path, text, mode)
}

func removeFile(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
