package removal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// subjects are what some fsm.RemovalCommands remove. Contacts are only counted, because an id can be an address.
type subjects struct {
	agents, tokens []string
	contacts       int
}

func listSubjects(commands []fsm.Command) (s subjects) {
	for _, command := range commands {
		switch c := command.(type) {
		case fsm.PutAgent:
			s.agents = append(s.agents, string(c.ID))
		case fsm.DeleteToken:
			s.tokens = append(s.tokens, string(c.ID))
		case fsm.ExchangeToken:
			s.tokens = append(s.tokens, "a secret of "+string(c.ID))
		case fsm.EraseContact:
			s.contacts++
		}
	}
	return s
}

// describeApplied returns a sentence for each kind of command.
func describeApplied(commands []fsm.Command) (sentences []string) {
	s := listSubjects(commands)
	if s.contacts > 0 {
		sentences = append(sentences, fmt.Sprintf("Contacts erased: %d.", s.contacts))
	}
	if len(s.tokens) > 0 {
		sentences = append(sentences, "Tokens revoked: "+joinNames(s.tokens)+".")
	}
	if len(s.agents) > 0 {
		sentences = append(sentences, "Agents suspended: "+joinNames(s.agents)+".", howToReinstate)
	}
	return sentences
}

// summarizeRemovals names what the commands would remove, and the agents who were reinstated.
func summarizeRemovals(commands []fsm.Command, reinstated []store.AgentID) string {
	s := listSubjects(commands)
	var parts []string
	if len(s.agents) > 0 {
		parts = append(parts, "agents: "+joinNames(s.agents))
	}
	if len(s.tokens) > 0 {
		parts = append(parts, "tokens: "+joinNames(s.tokens))
	}
	if s.contacts > 0 {
		parts = append(parts, fmt.Sprintf("contacts: %d", s.contacts))
	}
	if len(reinstated) > 0 {
		parts = append(parts, "agents who were removed and reinstated: "+joinNames(reinstated))
	}
	return strings.Join(parts, "; ")
}

// formatCommand returns the shell command with which an operator repeats a removal.
func formatCommand(command fsm.Command) string {
	switch c := command.(type) {
	case fsm.PutAgent:
		return "sudo rondo agent set " + shellword.Quote(string(c.ID)) + " --suspended"
	case fsm.DeleteToken:
		return "sudo rondo token delete " + shellword.Quote(string(c.ID))
	case fsm.ExchangeToken:
		return "sudo rondo token rotate " + shellword.Quote(string(c.ID)) + " --keep 0"
	case fsm.EraseContact:
		return "sudo rondo contact erase " + shellword.Quote(string(c.Contact)) + " --yes"
	default:
		return ""
	}
}

// describeLostGrants says what the operator must repeat. Going back only takes access away, so it loses a
// reinstatement and a token's new secret.
func describeLostGrants(s *store.State, list List, nowMs int64) (sentences []string) {
	var tokens []string
	for token := range s.Tokens.Active() {
		ends := slices.DeleteFunc(slices.Clone(list.Tokens), func(t backup.RevokedSecrets) bool {
			return t.Token != string(token.ID) || len(token.Secrets) == 0 || !t.Covers(token.Secrets[len(token.Secrets)-1])
		})
		hasEnded := slices.ContainsFunc(ends, func(t backup.RevokedSecrets) bool { return t.Time.UnixMilli() <= nowMs })
		if len(ends) > 0 && !hasEnded {
			tokens = append(tokens, string(token.ID))
		}
	}
	if agents := list.AgentsToReinstate(s); len(agents) > 0 {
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

func joinNames[Name ~string](names []Name) string {
	var shown []string
	for _, name := range names[:min(len(names), maxNames)] {
		shown = append(shown, string(name))
	}
	if len(names) > maxNames {
		return fmt.Sprintf("%s and %d more", strings.Join(shown, ", "), len(names)-maxNames)
	}
	return strings.Join(shown, ", ")
}
