// Package removal keeps what was removed from returning when a cluster goes back in time.
//
// Erasures, revocations and suspensions are recorded in removal lists, which are stored with the backups and with the
// data that a node has moved aside. FindMissing compares such a list with a state. A restore or recovery applies the
// result before the node starts. After a rejoin, a reversal or the revert of a machine, an Enforcer does.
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
	"strings"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/storage"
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
		if found && (c.Created.IsZero() || c.Created.UnixMilli() == row.CreatedMs) {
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

// Describe returns a sentence for each kind of command among fsm.RemovalCommands. It names no contact, because an id
// can be an address.
func Describe(commands []fsm.Command) (sentences []string) {
	var agents, tokens []string
	contacts := 0
	for _, command := range commands {
		switch c := command.(type) {
		case fsm.PutAgent:
			agents = append(agents, string(c.ID))
		case fsm.DeleteToken:
			tokens = append(tokens, string(c.ID))
		case fsm.ExchangeToken:
			tokens = append(tokens, "a secret of "+string(c.ID))
		case fsm.EraseContact:
			contacts++
		}
	}
	if contacts > 0 {
		sentences = append(sentences, fmt.Sprintf("Contacts erased: %d.", contacts))
	}
	if len(tokens) > 0 {
		sentences = append(sentences, "Tokens revoked: "+joinNames(tokens)+".")
	}
	if len(agents) > 0 {
		sentences = append(sentences, "Agents suspended: "+joinNames(agents)+".", howToReinstate)
	}
	return sentences
}

// DescribeLostGrants says what the operator must repeat. Going back only takes access away, so it loses a
// reinstatement and a token's new secret.
func DescribeLostGrants(s *store.State, list List, nowMs int64) (sentences []string) {
	latest := map[string]backup.AgentAccess{}
	for _, a := range list.Agents {
		if a.Time.After(latest[a.ID].Time) {
			latest[a.ID] = a
		}
	}
	var agents, tokens []string
	for agent := range s.Agents.AscendByID("") {
		if a := latest[string(agent.ID)]; agent.Suspended && !a.Removed && a.Time.UnixMilli() > s.NowMs {
			agents = append(agents, a.ID)
		}
	}
	for token := range s.Tokens.Active() {
		ends := slices.DeleteFunc(slices.Clone(list.Tokens), func(t backup.RevokedSecrets) bool {
			return t.Token != string(token.ID) || len(token.Secrets) == 0 || !t.Covers(token.Secrets[len(token.Secrets)-1])
		})
		hasEnded := slices.ContainsFunc(ends, func(t backup.RevokedSecrets) bool { return t.Time.UnixMilli() <= nowMs })
		if len(ends) > 0 && !hasEnded {
			tokens = append(tokens, string(token.ID))
		}
	}
	if len(agents) > 0 {
		sentences = append(sentences, "Agents whose reinstatement is lost: "+joinNames(agents)+". "+howToReinstate)
	}
	if len(tokens) > 0 {
		sentences = append(sentences, "Tokens whose new secret is lost: "+joinNames(tokens)+
			". Before the old secret's grace period ends, run: sudo rondo token rotate ID")
	}
	return sentences
}

const howToReinstate = "To reinstate an agent, run: sudo rondo agent set ID --suspended=false"

// maxNames keeps a node's status small.
const maxNames = 50

func joinNames(names []string) string {
	if len(names) <= maxNames {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
}

// savedListFile is the removal list of a state that was moved aside. The sites may share no backup destination.
const savedListFile = "removed.json"

// SaveList stores the removals of s in the directory to which s was moved.
func SaveList(dir string, s *store.State) error {
	text, err := json.Marshal(backup.ListRemovals(s))
	if err != nil {
		return fmt.Errorf("encode %s: %w", savedListFile, err)
	}
	return atomicfile.WriteFile(filepath.Join(dir, savedListFile), text, 0o600)
}

// ReadSavedReinstatements returns the reinstatements in the data that earlier rollbacks have moved aside. It skips
// an unreadable list, whose agents then return suspended.
func ReadSavedReinstatements(dataDir string) (agents []backup.AgentAccess) {
	kept, _ := storage.KeptDirectories(dataDir)
	for _, dir := range kept {
		list, _, _ := readSavedList(dir)
		agents = append(agents, slices.DeleteFunc(list.Agents, func(a backup.AgentAccess) bool { return a.Removed })...)
	}
	return agents
}

func readSavedList(dir string) (list List, found bool, err error) {
	path := filepath.Join(dir, savedListFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return list, false, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &list)
	}
	if err != nil {
		return list, false, fmt.Errorf("read %s: %w", path, err)
	}
	return list, true, nil
}
