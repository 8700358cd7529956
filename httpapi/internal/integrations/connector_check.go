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

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A connector test signs a delivery locally and runs it through the production code path,
// against a disposable copy of the state.

func (h *Handlers) connectorTestRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindPreview, Method: "POST", Path: "/v1/connectors/{id}/test", Permission: "connectors.write", Query: rest.SnapshotParameters,
			Action: rest.BodyAction[ConnectorTestBody, ConnectorTestView](h.testConnector), RouteDoc: rest.RouteDoc{
				ID: "testConnector", Summary: "Test a connector",
				Description: "Builds a delivery as the provider would, signs it with the connector's secrets, and verifies, parses and " +
					"applies it to a copy of the state. Nothing is changed. `missing` lists the setup steps that remain, and " +
					"`explanation` says who would get the conversation and why. For the kinds `slack` and `smtp`, it checks the " +
					"settings and sends a real test message to `agent`. For the kind `ticket_system`, it reads real tickets and users, " +
					"and writes only to `ticket`.",
				ExamplePath: "/v1/connectors/whatsapp/test", ExampleBody: `{}`,
			}},
	}
}

// ConnectorTestBody is the input of a connector test.
type ConnectorTestBody struct {
	// A sample payload from the provider's documentation: JSON, a form or an email. Defaults to
	// a message from an unknown customer.
	Sample string `json:"sample"`
	// For the kinds `slack` and `smtp`: the id of the agent who receives a test message.
	Agent store.AgentID `json:"agent"`
	// For the kind `ticket_system`: the id of an open ticket, which the test really assigns to an agent and then restores.
	// Without it, writing is untested.
	Ticket string `json:"ticket"`
	// Unsaved changes, as in the body of `PATCH /v1/connectors/{id}`. They are not saved.
	Draft batch.NestedBody `json:"draft"`
}

var connectorTestShape = strictjson.ShapeOf[ConnectorTestBody]()

// A ConnectorTestView is the result of a connector test.
type ConnectorTestView struct {
	Connector   store.ConnectorID          `json:"connector"`   // The connector's id.
	Missing     []ConnectorProblemView     `json:"missing"`     // The steps that remain before messages reach an agent, in order. Empty if there are none.
	Events      []ProviderEventView        `json:"events"`      // The events in the sample. Empty if it has none or could not be parsed.
	Preview     *conversations.PreviewView `json:"preview"`     // The conversation that would be opened; null if none.
	Explanation string                     `json:"explanation"` // A human-readable description of the result.

	// For a form, the labels of the answers in its inbox's recent submissions that you may read. Omitted if there are none.
	RecentAnswers []string `json:"recent_answers,omitempty"`

	// Where agents can read a customer's whole message. For `nowhere`, set the secret `relay_url` or the inbox's
	// `reply_url`, or connect a help desk, unless agents use the provider's own app. Omitted for `slack` and `smtp`.
	ReadIn string `json:"read_in,omitempty"`
	// Whether the connector reports the agents' replies. Omitted for `slack` and `smtp`.
	ReportsReplies *bool `json:"reports_replies,omitempty"`

	// What was read from a ticket system. Omitted for other kinds, and if nothing could be read.
	TicketSystem *TicketReadingView `json:"ticket_system,omitempty"`
	// The status of a form's CAPTCHA. Omitted if the connector requires none.
	Captcha *captchaView `json:"captcha,omitempty"`
}

// A ConnectorProblemView is a problem that keeps messages from arriving or from being assigned.
type ConnectorProblemView struct {
	// `no_key`, `no_secret`, `not_set_up`, `not_understood`, `nobody`, `relay_failed`, `paused`, `not_sent`, `not_polled`, `no_answer`,
	// `no_account_there`, `captcha_not_checked`, `not_written`, or the reason the sample was rejected or a mailbox or ticket system
	// cannot be read.
	Code   string `json:"code"`
	Name   string `json:"name"`   // The name of the setting or secret concerned, if any.
	Detail string `json:"detail"` // A human-readable description, and what to do.
}

// A ProviderEventView is one event in a delivery.
type ProviderEventView struct {
	Kind     string  `json:"kind"`     // The kind of event. `answer` is an agent's reply; `assignment`, `status` and `availability` are help desk updates.
	Type     *string `json:"type"`     // The provider's event type, if Rondo does not recognise it.
	Channel  *string `json:"channel"`  // The channel, such as `whatsapp` or `sms`.
	Customer *string `json:"customer"` // The contact's phone number, address or id.

	Form *FormReadingView `json:"form,omitempty"` // How a submission was read. Omitted for other kinds.
}

const (
	codeNoKey    = "no_key"
	codeNoSecret = "no_secret"
	codeNobody   = "nobody"
)

func (h *Handlers) testConnector(a *rest.API, c *rest.Request) (rest.Response, error) {
	requested, err := rest.DecodeBody[ConnectorTestBody](c, connectorTestShape)
	if err != nil {
		return rest.Response{}, err
	}
	v, connector, err := connectorFromPath(a, c)
	if err == nil && hasDraft(requested.Draft) {
		connector, err = applyDraft(&connectorResource, a, c, v, requested.Draft)
	}
	if err != nil {
		return rest.Response{}, err
	}
	view := ConnectorTestView{Connector: connector.ID, Missing: []ConnectorProblemView{}, Events: []ProviderEventView{}}
	address, _ := publicWebhookURL(a, connector.ID, connector.Setting(ingest.AddressSetting), c.HTTPRequest)
	t := ConnectorTest{API: a, Request: c, Connector: connector, View: &view}
	switch {
	case requested.Ticket != "" && !connector.PollsTickets():
		err = rest.ValidationProblem(strictjson.BodyError("/ticket", "unexpected", "only a ticket system is tested with a ticket; omit it"))
	case store.ChannelOfNotifierKind(connector.Kind) != 0:
		err = h.CheckNotifier(t, v, requested.Agent)
	case requested.Agent != "":
		err = rest.ValidationProblem(strictjson.BodyError("/agent", "unexpected", "only slack and smtp connectors send a test message to an agent; omit it"))
	case connector.PollsTickets() && requested.Sample != "":
		err = rest.ValidationProblem(strictjson.BodyError("/sample", "unexpected", "a ticket system is tested with its real tickets; omit it"))
	default:
		if connector.PollsTickets() {
			err = h.testTicketSystem(t, v, requested.Ticket)
		} else {
			err = t.run(address, requested.Sample)
		}
		h.checkCanSend(t)
		h.checkVerifier(t, v)
		checkMappedInboxesExist(t, v)
		t.checkRecentSubmissions(v, requested.Sample != "")
		view.ReadIn, view.ReportsReplies = ingest.ReadingPlace(v, connector), new(ingest.ReportsReplies(connector))
	}
	if err != nil {
		return rest.Response{}, err
	}
	return rest.Response{Status: http.StatusOK, Body: view, Index: v.Index}, nil
}

// A ConnectorTest is a test delivery in progress.
type ConnectorTest struct {
	*rest.API
	Request   *rest.Request
	Connector store.Connector
	View      *ConnectorTestView
}

func (t ConnectorTest) addProblem(code, name, format string, args ...any) {
	t.View.Missing = append(t.View.Missing, ConnectorProblemView{code, name, fmt.Sprintf(format, args...)})
}

func (t ConnectorTest) run(address, sample string) error {
	channel, err := ingest.ChannelOf(t.Connector)
	if err != nil {
		t.addProblem(string(connectors.NotConfigured), ingest.MappingSetting, "%s: %v", ingest.MappingSetting, err)
		t.View.Explanation = "Deliveries cannot be parsed until the mapping is fixed."
		return nil
	}
	if polled, ok := channel.(connectors.Mailbox); ok {
		return testMailbox(t, polled, sample)
	}
	secrets := t.secrets(channel)
	d := connectors.SampleDelivery(channel, address, time.Now())
	if sample != "" {
		d.Body = []byte(sample)
		setMultipartType(d.Header, sample)
	} else {
		t.Connector = withoutChosenAnswers(withoutInboxMapping(t.Cluster.View(0), t.Connector))
	}
	connectors.Sign(channel, &d, secrets)
	received, err := connectors.Receive(channel, d, secrets)
	if no, ok := errors.AsType[*connectors.Rejection](err); ok {
		t.addProblem(string(no.Reason), "", "%s", no.Detail)
		t.View.Explanation = "The delivery would be rejected."
		return nil
	}
	if err != nil {
		return fmt.Errorf("test connector: %w", err)
	}
	for _, e := range received.Events {
		event := viewProviderEvent(t.Connector, e)
		t.View.Events = append(t.View.Events, event)
		if event.Form != nil {
			t.checkChosenAnswers(event.Form)
		}
	}
	if known := func(e connectors.Event) bool { return e.Kind != connectors.Unknown }; len(received.Events) > 0 && !slices.ContainsFunc(received.Events, known) {
		t.addProblem(ingest.NotUnderstood, "", "unrecognised event: %s", received.Events[0].Type)
	}
	return t.applyEvents(received.Events)
}

// checkMappedInboxesExist reports mapped inboxes that have been deleted.
func checkMappedInboxesExist(t ConnectorTest, v *store.State) {
	mapping, _ := connectors.ParseInboxMap(t.Connector.Kind, t.Connector.Setting(connectors.InboxMapSetting))
	own, _ := v.Inboxes.Get(t.Connector.Inbox)
	for _, id := range mapping.Inboxes(own.ID) {
		if _, exists := v.Inboxes.ByID(id); !exists {
			t.addProblem(string(connectors.NotConfigured), connectors.InboxMapSetting,
				"inbox %s was deleted, so its messages are rejected; create it again, or change %s", id, connectors.InboxMapSetting)
		}
	}
}

// withoutInboxMapping returns c without its mapping, and with the inbox of the mapping's first
// entry. The default sample comes from none of the provider's real inboxes.
func withoutInboxMapping(v *store.State, c store.Connector) store.Connector {
	if mapping, _ := connectors.ParseInboxMap(c.Kind, c.Setting(connectors.InboxMapSetting)); len(mapping) > 0 {
		if inbox, named := v.Inboxes.ByID(mapping[0].Inbox); named {
			c.Inbox = inbox.Handle
		}
		c.Settings = slices.DeleteFunc(slices.Clone(c.Settings), func(s store.Attribute) bool { return s.Name == connectors.InboxMapSetting })
	}
	return c
}

func viewProviderEvent(c store.Connector, e connectors.Event) ProviderEventView {
	reported := ProviderEventView{Kind: string(e.Kind), Type: render.OrNull(e.Type), Channel: render.OrNull(e.Channel)}
	if e.Form != nil {
		form := ingest.ReadForm(c, e.Form)
		person := form.Details.Person()
		reported.Form = viewFormReading(c, form)
		reported.Customer = render.OrNull(cmp.Or(person.Email, person.Phone))
	}
	if known := e.Addresses(string(c.ID)); len(known) > 0 {
		reported.Customer = &known[0]
	}
	return reported
}

// secrets returns the connector's secrets. It substitutes a random value for each that is
// missing or unreadable, so that the test can go on to find other problems.
func (t ConnectorTest) secrets(channel connectors.Channel) connectors.Secrets {
	known, err := decryptSecrets(t.API, t.Connector, channel.Secrets())
	if errors.Is(err, keyring.ErrNoKey) {
		t.addProblem(codeNoKey, "", "this node cannot decrypt the secrets, so it forwards deliveries to another node; run rondo connector key")
	} else if err != nil {
		t.addProblem(codeNoKey, "", "cannot decrypt the secrets: %v", err)
	}
	guide, _ := setupguide.ForKind(t.Connector.Kind)
	set := func(s connectors.SecretSetting) bool {
		return len(t.Connector.SecretsAt(s.Name, time.Now().UnixMilli())) > 0
	}
	hasSecret := slices.ContainsFunc(channel.Secrets(), set)
	secrets := connectors.Secrets{}
	for _, s := range channel.Secrets() {
		value, _ := guide.Value(s.Name, true)
		optional := value.Requirement == setupguide.Optional && (hasSecret || len(channel.Secrets()) > 1)
		switch {
		case len(known[s.Name]) > 0:
			secrets[s.Name] = known[s.Name]
		case set(s):
			secrets[s.Name] = []string{secret.New()}
		case optional, isHTMLForm(t.Connector):
		case hasSecret && value.Requirement == setupguide.ShownByProvider: // another secret authenticates the delivery
		default:
			t.addProblem(codeNoSecret, s.Name, "%s is not set: enter %s", s.Name, s.Where)
			secrets[s.Name] = []string{secret.New()}
		}
	}
	return secrets
}

// applyEvents applies events to a copy of the state.
func (t ConnectorTest) applyEvents(events []connectors.Event) error {
	scratch, leave, err := t.API.CopyStateForDryRun()
	if err != nil {
		return err
	}
	defer leave()
	r := &connectorTestCluster{test: t, scratch: scratch, before: t.Cluster.View(0)}
	ingester := newIngester(t.API)
	ingester.Cluster = r
	if err := ingester.Ingest(t.Request.Ctx, t.Connector, events); err != nil && !errors.Is(err, ingest.ErrContactBlocked) {
		t.addProblem("not_committed", "", "%v", err)
	}
	if t.View.Explanation == "" {
		t.View.Explanation = t.explainNothingOpened(scratch, events)
	}
	return nil
}

func (t ConnectorTest) explainNothingOpened(v *store.State, events []connectors.Event) string {
	switch {
	case len(events) > 0 && events[0].Reason != "":
		return "The delivery contains nothing that needs a reply. It would be set aside as " + string(events[0].Reason) + "."
	case len(events) > 0 && events[0].Kind != connectors.Unknown && ingest.IsExcludedByMapping(v, t.Connector, events[0]):
		return "The delivery would be ignored, because the connector's setting only_inboxes does not include its source."
	case t.Connector.Links:
		return "No conversation would be opened. This connector only links help desk conversations to those opened by another connector."
	case len(t.View.Events) == 0:
		return "The delivery contains nothing that needs a reply."
	default:
		return "No conversation would be opened."
	}
}

// A connectorTestCluster is the dry-run cluster of a trial. It implements ingest.Cluster.
type connectorTestCluster struct {
	test    ConnectorTest
	scratch *store.State
	before  *store.State // the state before the trial
}

// View implements ingest.Cluster.
func (r *connectorTestCluster) View(uint64) *store.State { return r.scratch }

// Propose implements ingest.Cluster.
func (r *connectorTestCluster) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	outcomes, err := fsm.DryRun(r.scratch, it)
	if err != nil {
		return store.Outcome{}, 0, fmt.Errorf("dry-run provider event: %w", err)
	}
	if err := r.recordOutcome(outcomes[0]); err != nil {
		return store.Outcome{}, 0, err
	}
	return outcomes[0], r.scratch.Index, nil
}

// recordOutcome records the first conversation that was opened or received a message.
func (r *connectorTestCluster) recordOutcome(out store.Outcome) error {
	view := r.test.View
	if r.test.Connector.Kind == fsm.FormKind && out.Subject.Kind == store.ResourceContact && !out.Replayed {
		lead, has := fsm.LeadOfForm(r.scratch, out, r.test.Connector.Inbox)
		if !has {
			view.Explanation = "No lead would be opened at once, because a rule waits first or the contact is blocked."
			return nil
		}
		out.Subject = store.ResourceRef{Kind: store.ResourceConversation, Handle: uint64(lead.Handle)}
		out.Decision = r.scratch.LastDecision(lead)
	}
	switch {
	case view.Explanation != "":
		return nil
	case out.Rejection != nil:
		view.Explanation = out.Rejection.Detail
		return nil
	case out.Replayed:
		view.Explanation = "This message was already received. A duplicate changes nothing."
		return nil
	case out.Subject.Kind != store.ResourceConversation:
		return nil
	}
	d := rest.Applied{Outcome: out, State: r.scratch}
	action, rec, err := conversations.ViewConversationChange(d)
	if err != nil {
		return err
	}
	if action.Decision == nil {
		view.Explanation = fmt.Sprintf("The delivery belongs to the existing conversation %s.", action.Conversation.ID)
		return nil
	}
	preview := conversations.ViewPreview(d, action, r.test.Request.Principal.Caller(d.State).VisibleRecord(d.State, rec))
	if _, known := r.before.Contacts.ByID(preview.Conversation.Contact); !known {
		preview.Conversation.Contact = render.PlaceholderID
	}
	if r.test.Request.Principal.Caller(r.before).HidesID(r.before, store.ResourceContact, string(preview.Conversation.Contact)) {
		preview.Conversation.Contact, preview.Conversation.Followers = render.PlaceholderID, []string{}
	}
	view.Preview, view.Explanation = &preview, preview.Explanation
	row, _ := r.scratch.Conversations.Get(store.ConversationHandle(out.Subject.Handle))
	if row.Assignment.State != store.StateAssigned && row.Assignment.State != store.StateOffered {
		r.test.addProblem(codeNobody, "", "%s", explainUnassigned(r.scratch, row))
	}
	return nil
}

// explainUnassigned explains why a conversation would stay unassigned, and what to do.
func explainUnassigned(v *store.State, row store.Conversation) string {
	inbox, _ := v.Inboxes.Get(v.Conversations.OriginInboxOf(&row))
	team, _ := v.Teams.Get(row.Assignment.Team)
	switch row.Assignment.Cause {
	case store.CauseMode:
		return fmt.Sprintf("inbox %[1]s does not assign conversations, so an agent must claim them; to assign automatically, run rondo "+
			"inbox set %[1]s --mode rotation --team TEAM", inbox.ID)
	case store.CauseNoRule:
		return fmt.Sprintf("no rule assigns this form; to assign every form of inbox %[1]s, run rondo inbox set %[1]s --forms assign", inbox.ID)
	case store.NoMembers:
		return fmt.Sprintf("team %[1]s has no members; run rondo team members add %[1]s AGENT", team.ID)
	case store.NoOneAvailable:
		return fmt.Sprintf("no member of team %[1]s is available; run rondo team rotation %[1]s to see why", team.ID)
	default:
		return "the conversation would stay unassigned: " + strings.ReplaceAll(row.Assignment.Cause.String(), "_", " ")
	}
}
