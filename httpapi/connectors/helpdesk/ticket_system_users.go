package helpdesk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// UseAgentsOf tells the system about Rondo's agents.
func (s *TicketSystem) UseAgentsOf(latest func() *store.State, connector store.Connector) {
	s.AgentEmails = func() []string { return AgentEmails(latest()) }
	s.namedAccounts = func() map[string]store.AgentID { return NamedAccounts(latest(), connector) }
	s.IsAgent = func(user string) bool {
		view := latest()
		desk, _ := view.HelpDesks.Get(connector.Handle)
		account, _ := desk.AgentByID(user)
		agent, isAgent := view.AgentOfAccount(account)
		return isAgent && !agent.Suspended
	}
	s.followedAccounts = func(ticket string) []string { return listFollowedAccounts(latest(), connector.Handle, ticket) }
}

// listFollowedAccounts returns the account of the agent who had a ticket at its last sync, and then the one that Rondo may
// have written since.
func listFollowedAccounts(v *store.State, connector store.ConnectorHandle, ticket string) (accounts []string) {
	sync, _ := v.DeskSyncByRemoteID(connector, ticket)
	if sync.Agent != 0 {
		accounts = append(accounts, sync.RemoteAssignee)
	}
	desk, _ := v.HelpDesks.Get(connector)
	row, _ := v.Conversations.Get(sync.Conversation)
	assignee, _ := v.Agents.Get(row.CurrentAssignee())
	account, _ := desk.AccountOfAgent(assignee)
	return append(accounts, sync.UnconfirmedAssignee, account.ID)
}

// NamedAccounts returns the agents by the value of the connector's agent_field. A value that two agents have names neither.
func NamedAccounts(v *store.State, connector store.Connector) map[string]store.AgentID {
	field := connector.Setting(AgentFieldSetting)
	if field == "" {
		return nil
	}
	named := map[string]store.AgentID{}
	for agent := range v.Agents.AscendByID("") {
		account := store.SanitizeText(store.AttributeValue(agent.Fields, field), store.MaxNameRunes)
		if _, isTaken := named[account]; isTaken {
			named[account] = ""
		} else {
			named[account] = agent.ID
		}
	}
	maps.DeleteFunc(named, func(account string, agent store.AgentID) bool { return account == "" || agent == "" })
	return named
}

// Agents implements Desk. It leaves out locked users. Where no list can confirm the accounts that agents name, they count as usable.
func (s *TicketSystem) Agents(ctx context.Context) ([]Agent, error) {
	var emails []string
	if s.AgentEmails != nil {
		emails = s.AgentEmails()
	}
	var named map[string]store.AgentID
	if s.namedAccounts != nil {
		named = s.namedAccounts()
	}
	list := s.description.Users
	users, locked, err := s.listUsers(ctx, emails)
	f, failed := errors.AsType[*provider.Failure](err)
	needsList := named == nil || list.Partial // a partial list is what shows that the token is valid
	if failed && (needsList || f.Reason != provider.Forbidden) {
		return nil, err
	}
	if list.Partial && len(users) == 0 {
		if err := s.checkTokenWithoutUsers(ctx); err != nil {
			return nil, err
		}
	}
	if !failed && list.uses(ProjectSetting) {
		s.usersWithAccess.Store(new(slices.Clone(users)))
	}
	isComplete := !failed && list.Path != "" && !list.uses("agent_emails") && !list.Partial
	for _, account := range slices.Sorted(maps.Keys(named)) {
		isNamed := func(user Agent) bool { return strings.EqualFold(user.ID, account) }
		if at := slices.IndexFunc(users, isNamed); at >= 0 {
			users[at].Agent = named[account]
		} else if !isComplete && s.isValidUserID(account) && !slices.ContainsFunc(locked, isNamed) {
			users = append(users, Agent{ID: account, Name: account, Agent: named[account]})
		}
	}
	var agents, others []Agent // the others come last, because the caller may keep only the start of the list
	for _, user := range users {
		if _, hasEmail := slices.BinarySearch(emails, strings.ToLower(user.Email)); hasEmail || user.Agent != "" {
			agents = append(agents, user)
		} else {
			others = append(others, user)
		}
	}
	return append(agents, others...), nil
}

// checkTokenWithoutUsers explains an empty partial list. Jira Cloud returns one for a bad token, but also if no assignable
// user is among the site's first thousand.
func (s *TicketSystem) checkTokenWithoutUsers(ctx context.Context) error {
	const advice = "the list of users is empty, which means that api_token has expired or has no access to the project; enter a new one"
	if check := s.description.Check; check.Path != "" {
		r, err := s.newRequest(requestTemplate{Path: check.Path}, nil, new(connectors.JSONValue))
		if err == nil {
			err = s.api.read(ctx, r)
		}
		if f, failed := errors.AsType[*provider.Failure](err); !failed || f.Reason != provider.Unauthorized {
			return err
		}
	}
	detail := cmp.Or(s.description.Check.Advice, advice)
	return &provider.Failure{Reason: provider.Unauthorized, Scope: provider.ScopeConnector, Recovery: provider.NeedsOperator, Detail: detail}
}

// ShowsAccess reports whether the latest list of users is the project's own, and has a user. If the system then rejects an
// assignment to that user, the cause is the ticket, such as an empty required field.
func (s *TicketSystem) ShowsAccess(user string) bool {
	listed := s.usersWithAccess.Load()
	return listed != nil && slices.ContainsFunc(*listed, func(one Agent) bool { return one.ID == user })
}

// isValidUserID is false for a login where the system expects a number.
func (s *TicketSystem) isValidUserID(id string) bool {
	_, err := s.newRequest(s.description.Assign, ticketValues("1").with(assigneeValues(id, nil)), nil)
	return err == nil
}

func (s *TicketSystem) listUsers(ctx context.Context, emails []string) (users, locked []Agent, err error) {
	if s.description.Users.Path == "" {
		return nil, nil, nil
	}
	pointers := s.description.User
	list := listing{"users", s.description.Users.requestTemplate, emailValues(emails), pointers["id"]}
	for page := ""; ; {
		items, next, err := s.readPage(ctx, list, page)
		if err != nil {
			return nil, nil, err
		}
		for _, item := range items {
			user := Agent{ID: item.TextAt(pointers["id"]), Email: item.TextAt(pointers["email"])}
			user.Name = cmp.Or(item.TextAt(pointers["name"]), user.ID)
			if s.isLocked(item) {
				locked = append(locked, user)
				continue
			}
			if user.ID == "" || store.SanitizeText(user.ID, store.MaxNameRunes) != user.ID {
				return nil, nil, descriptionFailure("user.id (%s) finds no usable value in the list of users", pointers["id"])
			}
			users = append(users, user)
		}
		if next == "" {
			return users, locked, nil
		}
		page = next
	}
}

func (s *TicketSystem) isLocked(user connectors.JSONValue) bool {
	pointers := s.description.User
	isLocked := user.IsTrueAt(pointers["locked"])
	if len(s.description.Locked) > 0 {
		isLocked = slices.Contains(s.description.Locked, user.TextAt(pointers["locked"]))
	}
	return isLocked || user.TextAt(pointers["active"]) != "" && !user.IsTrueAt(pointers["active"])
}

// HidesAddresses reports whether only agent_field can match agents to users.
func (s *TicketSystem) HidesAddresses() bool { return s.description.User["email"] == "" }

// CheckCredential fails unless the system still lists users. Some systems answer an expired token with empty lists, and
// others with what is public.
func (s *TicketSystem) CheckCredential(ctx context.Context) error {
	users, err := s.Agents(ctx)
	if err == nil && len(users) == 0 {
		return descriptionFailure("users: the list is empty; check that api_token is valid, and that agents have accounts")
	}
	return err
}
