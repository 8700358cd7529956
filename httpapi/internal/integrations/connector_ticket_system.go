package integrations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/desksync"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

const (
	maxTestedTickets = 5
	maxListedUsers   = 30

	// inspectionTimeout ends a test before clients give up on the request.
	inspectionTimeout = 8 * time.Second
)

// A TicketReadingView is what a test read from a ticket system.
type TicketReadingView struct {
	Tickets []TestedTicketView `json:"tickets"` // Up to five open tickets.
	// The description's pointers that found nothing in the first page of open tickets, such as `ticket.title (/subject)`.
	EmptyPointers []string `json:"empty_pointers"`
	MatchedAgents int      `json:"matched_agents"` // The number of the system's users who match an agent.

	// Whether assigning the request's `ticket` has `passed` or `failed`. Without one, it is `untested`.
	Writing string `json:"writing"`
}

// A TestedTicketView is a real ticket as its description reads it. A text that was not found is empty.
type TestedTicketView struct {
	ID        string           `json:"id"`         // The ticket's id in the ticket system.
	Title     string           `json:"title"`      // The ticket's title.
	URL       string           `json:"url"`        // The page that Reply opens.
	Status    string           `json:"status"`     // `open`, `snoozed` or `closed`.
	Assignee  string           `json:"assignee"`   // The assignee's id in the ticket system.
	Customer  string           `json:"customer"`   // The customer's email address, name or id.
	Group     string           `json:"group"`      // The values that `only_inboxes` maps.
	CreatedAt render.Timestamp `json:"created_at"` // When the ticket was created, by the ticket system's clock.
	UpdatedAt render.Timestamp `json:"updated_at"` // When the ticket last changed, by the same clock.

	Attributes   map[string]string `json:"attributes,omitempty"`    // The description's named attributes, which rules can read.
	AssigneeName string            `json:"assignee_name,omitempty"` // The assignee's name, which `team_group` also matches.
}

func viewTicketPolling(v *store.State, c store.Connector) *pollingView {
	if !c.PollsTickets() || c.Removed {
		return nil
	}
	poll := desksync.LastPoll(v, c.Handle)
	if desk, _ := v.HelpDesks.Get(c.Handle); desk.Reason != "" {
		poll = store.PollCursor{Reason: desk.Reason, Detail: desk.Detail, FailedMs: desk.FailedMs}
	}
	view := &pollingView{State: mailbox.Healthy, Folders: []string{}, LeftToImport: desksync.CountBacklog(v, c.Handle)}
	switch {
	case v.Settings.Outgoing.IsPaused():
		view.State = mailbox.Paused
	case poll.Reason != "":
		view.State = mailbox.Failing
		view.Reason = &poll.Reason
		view.Detail = &poll.Detail
		view.FailedAt = render.FormatTimestamp(poll.FailedMs)
	case poll.Position == "":
		view.State = mailbox.Starting
	}
	return view
}

// requestPoll tells the leader that a ticket system's webhook was called. If that fails, the next regular poll finds the change.
func requestPoll(a *rest.API, r *http.Request, c store.Connector) {
	ctx, cancel := context.WithTimeout(r.Context(), a.Timeout)
	defer cancel()
	note := fsm.NoteConnectors{Notes: []fsm.ConnectorNote{{ID: c.ID, Event: true}}}
	key := store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}
	_, _, _ = a.Cluster.Propose(ctx, fsm.NewItem(note, "system:poll", "", key))
}

// testTicketSystem reads real tickets and users, and routes a new ticket like the first in a copy of the state.
// It writes only to the ticket with the id writable.
func (h *Handlers) testTicketSystem(t ConnectorTest, v *store.State, writable string) error {
	t.View.Explanation = "No ticket can be assigned until the problems are fixed."
	account, reason, err := openAccount(t.API, v, t.Connector)
	if err != nil {
		t.addProblem(reason, "", "%v", err)
		return nil
	}
	system, err := account.TicketSystem(h.Egress.client)
	if err != nil {
		t.addProblem(string(connectors.NotConfigured), "", "%v", err)
		return nil
	}
	system.UseAgentsOf(func() *store.State { return v }, t.Connector)
	ctx, cancel := context.WithTimeout(t.Request.Ctx, inspectionTimeout)
	defer cancel()
	found, err := system.Inspect(ctx)
	if err == nil || len(found.Tickets) > 0 {
		t.View.TicketSystem = viewTicketReading(v, found)
	}
	if f, failed := errors.AsType[*provider.Failure](err); failed {
		t.View.Explanation = "The test stopped at the first problem."
		if ctx.Err() != nil {
			f.Detail = "the ticket system did not answer the test's requests within " + inspectionTimeout.String() +
				"; polls wait longer, and the connector's status shows whether they work"
		}
		t.addProblem(string(f.Reason), "", "%s", cmp.Or(f.Detail, f.Error()))
		return nil
	}
	dryRun := desksync.DryRun{Connector: t.Connector, System: system, Normalize: rest.WithNormalizedAddresses}
	users := dryRun.NoteUsers(v, found.Users)
	t.checkMembersHaveAccounts(v, system, found.Users, users.WithoutAccount)
	t.checkProjectHasOneConnector(v)
	if id := strings.TrimPrefix(strings.TrimSpace(writable), "#"); id != "" {
		t.View.TicketSystem.Writing = "passed"
		if err := t.tryWriting(v, system, store.HelpDesk{Agents: users.Agents}, id); err != nil {
			t.View.TicketSystem.Writing = "failed"
			t.addProblem("not_written", "", "the test with ticket %s did not pass: %v", strictjson.TruncateInput(id), err)
		}
	}

	sample := cmp.Or(found.Tickets...).AsNew(uuid.NewString())
	if ingest.IsExcludedByMapping(v, t.Connector, ingest.EventFromListing(t.Connector, sample)) {
		dryRun.Connector = withoutInboxMapping(v, t.Connector)
	}
	return t.routeSampleTicket(dryRun, users, sample)
}

// tryWriting assigns a real ticket, preferably to a member of the inbox's team.
func (t ConnectorTest) tryWriting(v *store.State, system *helpdesk.TicketSystem, desk store.HelpDesk, id string) error {
	ctx, cancel := context.WithTimeout(t.Request.Ctx, inspectionTimeout)
	defer cancel()
	if strings.Trim(id, ".") == "" { // dots would change the path of a request
		return errors.New("enter the ticket's id")
	}
	ticket, err := system.Conversation(ctx, id)
	if err != nil {
		return fmt.Errorf("it cannot be read: %w", err)
	}
	if ticket.Status == store.TicketClosed || ticket.Status == store.TicketDeleted {
		return errors.New("it is not open; name an open ticket")
	}
	if ingest.IsExcludedByMapping(v, t.Connector, ingest.EventFromListing(t.Connector, ticket)) {
		return errors.New("the setting only_inboxes excludes it; name a ticket that the connector takes")
	}
	listed, err := system.ListChanged(ctx, ticket.Updated.Add(-time.Second)) // unlike a read by id, a list keeps to the project
	if err != nil {
		return fmt.Errorf("listing the changes since its last one failed, so try a newer ticket: %w", err)
	}
	if !slices.ContainsFunc(listed, func(other helpdesk.Conversation) bool { return other.ID == id }) {
		return errors.New("it is not listed in the connector's project; name a ticket of that project, or wait if it has just changed")
	}
	accountOf := func(handle store.AgentHandle) string {
		agent, _ := v.Agents.Get(handle)
		account, _ := desk.AccountOfAgent(agent)
		return account.ID
	}
	// If a poll saw the test's assignee go again, it would put the conversation on hold. So the test writes what Rondo owes the ticket.
	_, row, _ := fsm.FindTicket(v, t.Connector.Handle, ticket.ID)
	isRouted := row.Handle != 0 && row.Status != store.StatusClosed && t.Connector.AssignmentSyncMode() == store.AssignmentsWrite
	if isRouted && ticket.Assignee == "" {
		if row.CurrentAssignee() == 0 || accountOf(row.CurrentAssignee()) == "" {
			return errors.New("it is waiting for an agent, and the test could disturb that; assign it first, or name another ticket")
		}
		return system.Assign(ctx, ticket, accountOf(row.CurrentAssignee()))
	}
	var users []string
	inbox, _ := v.Inboxes.Get(t.Connector.Inbox)
	for _, member := range v.MembersOf(inbox.Team) {
		users = append(users, accountOf(member.Agent))
	}
	for agent := range v.Agents.AscendByID("") {
		users = append(users, accountOf(agent.Handle))
	}
	return system.TryAssigning(ctx, ticket, users)
}

func (t ConnectorTest) routeSampleTicket(dryRun desksync.DryRun, users fsm.NoteHelpDesk, sample helpdesk.Conversation) error {
	scratch, leave, err := t.API.CopyStateForDryRun()
	if err != nil {
		return err
	}
	defer leave()
	cluster := &connectorTestCluster{test: t, scratch: scratch, before: t.Cluster.View(0)}
	apply := func(command fsm.Command) error {
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}
		_, _, err := cluster.Propose(t.Request.Ctx, fsm.NewItem(command, "connector:"+string(t.Connector.ID), "", key))
		return err
	}
	t.View.Explanation = ""
	if err := apply(users); err != nil {
		return err
	}
	err = apply(dryRun.OpenTicket(scratch, sample))
	t.View.Explanation = cmp.Or(t.View.Explanation, "No conversation would be opened. Check the connector's inbox.")
	return err
}

// checkProjectIsKept rejects another project once there are tickets, because their ids could then name that project's tickets.
// Pausing first is how an operator confirms that the project was only renamed.
func checkProjectIsKept(v *store.State, c *fsm.PutConnector) error {
	old, _ := v.Connectors.ByID(c.ID)
	project := old.Setting(helpdesk.ProjectSetting)
	if !old.PollsTickets() || project == "" || project == c.Settings[helpdesk.ProjectSetting] {
		return nil
	}
	if _, hasTickets := store.First(v.Links.OfConnector(old.Handle)); !hasTickets || v.Settings.Outgoing.IsPaused() {
		return nil
	}
	return rest.ValidationProblem(strictjson.BodyError("/settings/project", "unexpected",
		"the connector has tickets of its current project; create another connector, or if the project was renamed, run rondo pause first"))
}

// renderDeletedConnector warns of what stops working without the connector.
func renderDeletedConnector(d rest.Applied) (connectorView, error) {
	view, err := connectorResource.RenderChanged(d)
	if view.Kind == store.TicketSystemKind {
		view.Warnings = []render.WarningView{{Code: "tickets_stay_open", Detail: "the connector's open conversations no longer close with " +
			"their tickets, and keep using agents' capacity; close them, or create the connector again with the same id"}}
	}
	view.Warnings = append(view.Warnings, warnOfDeletedNotifier(d.State, view.Kind)...)
	return view, err
}

// checkProjectHasOneConnector reports another connector that takes the same tickets.
func (t ConnectorTest) checkProjectHasOneConnector(v *store.State) {
	sourceOf := func(c store.Connector) [3]string {
		site := strings.TrimRight(c.Setting(ingest.SiteSetting), "/")
		project := cmp.Or(c.Setting(helpdesk.ProjectSetting), c.Setting(helpdesk.DescriptionSetting)) // a description can name it instead
		return [3]string{site, project, c.Setting(connectors.InboxMapSetting)}
	}
	for other := range v.Connectors.Active() {
		if other.ID != t.Connector.ID && sourceOf(other) == sourceOf(t.Connector) && rest.CanSeeConnector(t.Request, v, other) {
			t.addProblem(string(connectors.NotConfigured), helpdesk.ProjectSetting,
				"connector %s takes the same tickets, so either may route them; delete one, or divide them with only_inboxes", other.ID)
		}
	}
}

// checkMembersHaveAccounts reports the members of the inbox's team whom the ticket system does not list, or whom routing skips.
func (t ConnectorTest) checkMembersHaveAccounts(
	v *store.State, system *helpdesk.TicketSystem, users []helpdesk.Agent, skipped []store.AgentHandle,
) {
	inbox, _ := v.Inboxes.Get(t.Connector.Inbox)
	caller := t.Request.Principal.Caller(v)
	var unmatched []string
	for _, member := range v.MembersOf(inbox.Team) {
		agent, _ := v.Agents.Get(member.Agent)
		isSamePerson := func(user helpdesk.Agent) bool {
			return user.Agent == agent.ID || user.Agent == "" && user.Email != "" && store.IsSameEmail(user.Email, agent.Email)
		}
		lacksAccount := !slices.ContainsFunc(users, isSamePerson) || slices.Contains(skipped, agent.Handle)
		if lacksAccount && !agent.Suspended && !caller.Hides(v, store.ResourceAgent, uint64(agent.Handle)) {
			unmatched = append(unmatched, string(agent.ID))
		}
	}
	if len(unmatched) > 0 && system.HidesAddresses() {
		t.addProblem(desksync.NoDeskAccount, "", "these agents have no usable account in the ticket system, so they get no tickets there: %s; "+
			"each needs an unlocked user with access to the project, and that user's id in a custom field, as in: "+
			"rondo agent set %s --field %s=ID%s", strings.Join(unmatched, ", "), unmatched[0],
			t.Connector.Setting(helpdesk.AgentFieldSetting), t.describeUnmatchedUsers(users))
	} else if len(unmatched) > 0 {
		t.addProblem(desksync.NoDeskAccount, "", "these agents have no usable account in the ticket system, so routing skips them: %s; "+
			"each needs an unlocked user with access to the project, and that user's email address, or its id (in Redmine, a number) "+
			"in agent_field; suspend those who have left", strings.Join(unmatched, ", "))
	}
}

// describeUnmatchedUsers lists the ids that no agent has, as the end of a sentence.
func (t ConnectorTest) describeUnmatchedUsers(users []helpdesk.Agent) string {
	var ids []string
	for _, user := range users {
		switch {
		case user.Agent != "":
		case user.Name == user.ID:
			ids = append(ids, user.ID)
		default:
			ids = append(ids, fmt.Sprintf("%s (%s)", user.ID, store.SanitizeText(user.Name, store.MaxNameRunes)))
		}
	}
	if len(ids) == 0 {
		return ""
	}
	if more := len(ids) - maxListedUsers; more > 0 {
		ids = append(ids[:maxListedUsers], fmt.Sprintf("and %d more, which rondo connector match %s lists", more, t.Connector.ID))
	}
	return "; the ids without an agent are " + strings.Join(ids, ", ")
}

func viewTicketReading(v *store.State, found helpdesk.Inspection) *TicketReadingView {
	view := &TicketReadingView{Writing: "untested", Tickets: []TestedTicketView{}, EmptyPointers: append([]string{}, found.EmptyPointers...)}
	for _, user := range found.Users {
		if _, matches := v.AgentOfAccount(store.DeskAgent{Email: user.Email, Agent: user.Agent}); matches {
			view.MatchedAgents++
		}
	}
	clean := func(text string) string { return store.SanitizeText(text, store.MaxNameRunes) }
	for _, ticket := range found.Tickets[:min(len(found.Tickets), maxTestedTickets)] {
		view.Tickets = append(view.Tickets, TestedTicketView{
			ID:           clean(ticket.ID),
			Title:        ticket.Excerpt.Subject,
			URL:          ticket.URL,
			Status:       ticket.Status,
			Assignee:     clean(ticket.Assignee),
			AssigneeName: clean(ticket.Details().AssigneeName),
			Customer:     clean(cmp.Or(ticket.Customer.Email, ticket.Customer.Name, ticket.Customer.ID)),
			Group:        clean(helpdesk.JoinValues(ticket.Details().Groups)),
			Attributes:   ticket.Details().Attributes,
			CreatedAt:    render.FormatTimestamp(max(ticket.At.UnixMilli(), 0)),
			UpdatedAt:    render.FormatTimestamp(max(ticket.Updated.UnixMilli(), 0)),
		})
	}
	return view
}
