package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutConnector creates or replaces a connector. Secrets that the request does not mention are
// kept.
//
// The proposing node encrypts Secrets into Sealed, so the log never holds them in plain text.
type PutConnector struct {
	// The id of the connector.
	ID store.ConnectorID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The provider. `whatsapp` also covers Messenger and Instagram. `slack` and `smtp` send
	// notifications to agents. `form` turns web forms into leads. `ticket_system` polls Gitea, Redmine,
	// Request Tracker or a system that you describe. Required.
	Kind string `json:"kind" cbor:"3,keyasint" enum:"connector kind"`
	// The id of the inbox that receives the connector's conversations. Required, except for the
	// kinds `slack` and `smtp`, which have no inbox.
	Inbox store.InboxID `json:"inbox" cbor:"4,keyasint"`
	// Whether the connector's messages open conversations. The default is true. If false, it only
	// links conversations that another connector opened for the same customers.
	Opens *bool `json:"opens" cbor:"5,keyasint,omitempty"`
	// Provider-specific settings by name, such as `site`, the address where agents open the help
	// desk. At most 32. Each connector's documentation page lists its settings. A new `slack`
	// or `smtp` connector gets `notify`, with the value `work`.
	Settings map[string]string `json:"settings" cbor:"6,keyasint,omitempty" keep:"always,key=notify,for=kind:slack|smtp"`

	// The provider's secrets by name, such as `app_secret`. At most 8, of up to 4000 bytes each. A
	// new value replaces the previous one, which stays valid for one more day. An empty value
	// removes the secret.
	Secrets map[string]string      `json:"secrets" cbor:"-"`
	Sealed  []NamedEncryptedSecret `json:"-" cbor:"7,keyasint,omitempty"`

	// MappedInboxes lists the inboxes that the setting only_inboxes maps to. The proposing node parses it.
	MappedInboxes []store.InboxID `json:"-" cbor:"70,keyasint,omitempty" since:"7"`
}

// A NamedEncryptedSecret is an encrypted connector secret. An empty value removes the secret.
type NamedEncryptedSecret struct {
	Name   string                `cbor:"1,keyasint"`
	Sealed store.EncryptedSecret `cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutConnector) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckName("/name", c.Name)
	if c.Kind == "" {
		check.Add("/kind", "required", "the provider kind is required")
	}
	check.CheckOneOf("/kind", c.Kind, connectorKinds...)
	c.checkInbox(&check)
	checkSettings(&check, c.Settings)
	if len(c.Secrets) > store.MaxConnectorSecrets || len(c.Sealed) > store.MaxConnectorSecrets {
		check.Add("/secrets", "too_many", "%d items, but at most %d are allowed", max(len(c.Secrets), len(c.Sealed)), store.MaxConnectorSecrets)
		return check.Err()
	}
	for _, s := range store.SortedAttributes(c.Secrets) {
		check.CheckID(store.FieldPointer("/secrets", s.Name), s.Name)
		if len(s.Value) > store.MaxSecretBytes {
			check.Add(store.FieldPointer("/secrets", s.Name), "too_long", "%d bytes, but at most %d are allowed", len(s.Value), store.MaxSecretBytes)
		}
	}
	for _, s := range c.Sealed {
		check.CheckID(store.FieldPointer("/secrets", s.Name), s.Name)
		if len(s.Sealed) > store.MaxEncryptedSecretBytes {
			check.Add(store.FieldPointer("/secrets", s.Name), "too_long", "%d bytes, but at most %d are allowed", len(s.Sealed), store.MaxEncryptedSecretBytes)
		}
	}
	return check.Err()
}

func checkSettings(check *store.Validator, settings map[string]string) {
	if len(settings) > store.MaxConnectorSettings {
		check.Add("/settings", "too_many", "%d items, but at most %d are allowed", len(settings), store.MaxConnectorSettings)
		return
	}
	for _, s := range store.SortedAttributes(settings) {
		at := store.FieldPointer("/settings", s.Name)
		check.CheckID(at, s.Name)
		check.CheckText(at, s.Value, store.MaxSettingRunes)
	}
}

func (c PutConnector) target(s *store.State) Target { return connectorTarget(s, c.ID, true) }

func connectorTarget(s *store.State, id store.ConnectorID, creates bool) Target {
	row, ok := s.Connectors.ByID(id)
	return Target{store.ResourceConnector.String(), string(id), ok, row.Revision, creates}
}

func (PutConnector) isAllowed(*Tx, store.Agent) bool { return false }

func (c PutConnector) apply(tx *Tx) (store.Result, error) {
	inbox, err := c.inbox(tx.State)
	if err != nil {
		return store.Result{}, err
	}
	old, known := tx.Connectors.ByID(c.ID)
	if !known {
		gone, _ := tx.Connectors.ByIDIncludingRemoved(c.ID)
		old = store.Connector{Handle: gone.Handle, ID: c.ID}
	}
	row := c.appliedTo(old, inbox, tx.NowMs)
	if row.Kind != old.Kind {
		row.LabelsAnswers = row.Kind == FormKind && tx.Has(feature.LabelledAnswers)
		row.Learned = nil
		if row.Kind == TwilioKind && tx.Has(feature.LearnedNumbers) {
			row.Learned = &store.LearnedNumbers{}
		}
	}
	row.MappedInboxes = nil
	for _, id := range c.MappedInboxes {
		mapped, isValid := findReferencedInbox(tx.State, id, old.MappedInboxes...)
		if !isValid {
			return store.Result{}, store.RejectUnknownReference("/settings/only_inboxes", "inbox", string(id))
		}
		row.MappedInboxes = append(row.MappedInboxes, mapped.Handle)
	}
	switch names := countSecretNames(row.Secrets); {
	case !known && tx.Connectors.CountActive() >= store.MaxConnectors:
		return store.Result{}, store.Reject(store.TooManyConnectors, "connector limit reached (%d); delete a connector first", store.MaxConnectors)
	case names > store.MaxConnectorSecrets:
		return store.Result{}, store.Reject(store.ListFull, "the connector would have %d secrets, but at most %d are allowed; remove one first", names, store.MaxConnectorSecrets)
	}
	if row.Handle == 0 {
		row.Handle = store.ConnectorHandle(tx.NewSmallHandle())
	}
	if !known || !store.IsSameRow(row, old) {
		row.Revision = tx.Seq
		tx.Connectors.Put(row)
		tx.stopCheckingAccounts(row)
		for _, s := range row.Secrets {
			if s.UntilMs != 0 {
				tx.Timers.Put(store.Timer{DueMs: s.UntilMs, Kind: store.TimerConnector, Ref: uint64(row.Handle)})
			}
		}
		tx.emit(store.Record{Event: store.ConnectorChanged, EventDetails: connectorEventDetails(row)}, nil)
	}
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(row.Handle)}}, nil
}

// appliedTo returns old with the command's values applied.
func (c PutConnector) appliedTo(old store.Connector, inbox store.Inbox, nowMs int64) store.Connector {
	row := old
	row.Name, row.Kind, row.Inbox, row.Links = c.Name, c.Kind, inbox.Handle, c.Opens != nil && !*c.Opens
	row.Settings = store.SortedAttributes(c.Settings)
	for _, s := range c.Sealed {
		row.Secrets = row.WithSecret(s.Name, s.Sealed, nowMs)
	}
	row.Secrets = slices.Clone(row.Secrets)
	slices.SortStableFunc(row.Secrets, func(a, b store.ConnectorSecret) int { return cmp.Compare(a.Name, b.Name) })
	return row
}

// countSecretNames counts the distinct names in a sorted list.
func countSecretNames(list []store.ConnectorSecret) (n int) {
	for i, s := range list {
		if i == 0 || list[i-1].Name != s.Name {
			n++
		}
	}
	return n
}

// DeleteConnector removes a connector. Further deliveries from its provider are rejected. Its
// conversations are kept.
type DeleteConnector struct {
	// The id of the connector.
	ID store.ConnectorID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteConnector) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteConnector) target(s *store.State) Target { return connectorTarget(s, c.ID, false) }

func (DeleteConnector) isAllowed(*Tx, store.Agent) bool { return false }

func (c DeleteConnector) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Connectors.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.ID)
	}
	row.Removed, row.Secrets, row.Stats, row.Revision = true, nil, store.ConnectorStats{}, tx.Seq
	tx.Connectors.Put(row)
	tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerUnlink, Ref: uint64(row.Handle)})
	desk, _ := tx.HelpDesks.Get(row.Handle)
	tx.HelpDesks.Delete(row.Handle)
	tx.settleAccounts(desk, store.HelpDesk{})
	tx.deletePollCursors(row.Handle)
	tx.deleteFailedItems(row.Handle)
	tx.putSetAsideList(store.SetAsideList{Connector: row.Handle})
	tx.emit(store.Record{Event: store.ConnectorRemoved, EventDetails: connectorEventDetails(row)}, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(row.Handle)}}, nil
}

var usesOfInbox = []func(*store.State, store.InboxHandle) store.MessageList{connectorsUsingInbox}

// connectorsUsingInbox lists the connectors that deliver to an inbox.
func connectorsUsingInbox(s *store.State, inbox store.InboxHandle) (list store.MessageList) {
	for connector := range s.Connectors.Active() {
		if connector.Inbox == inbox {
			list = append(list, store.FormatMessage("the inbox of connector %q", connector.ID))
		} else if slices.Contains(connector.MappedInboxes, inbox) {
			list = append(list, store.FormatMessage("in the setting only_inboxes of connector %q", connector.ID))
		}
	}
	return list
}

// NoteConnectors reports a node's connector statistics since its last report.
type NoteConnectors struct {
	// One report per connector, at most 200.
	Notes []ConnectorNote `json:"notes" cbor:"1,keyasint"`
}

// A ConnectorNote is one node's report about one connector.
type ConnectorNote struct {
	// The id of the connector.
	ID       store.ConnectorID `json:"id" cbor:"1,keyasint"`
	Event    bool              `json:"event" cbor:"2,keyasint,omitempty"`   // a delivery was accepted
	Rejected uint64            `json:"refused" cbor:"3,keyasint,omitempty"` // number of rejected deliveries
	Reason   string            `json:"reason" cbor:"4,keyasint,omitempty"`  // error code of the last rejection
	// The error message of the last rejection.
	Detail string `json:"detail" cbor:"5,keyasint,omitempty"`

	Captcha CaptchaNote `json:"-" cbor:"6,keyasint,omitzero" since:"16"`

	// The Twilio account and the number to which an authentic message was addressed.
	Account string `json:"-" cbor:"320,keyasint,omitempty" since:"17"`
	Number  string `json:"-" cbor:"321,keyasint,omitempty" since:"17"`
}

// learnNumber returns known with the note's number. The numbers of another account are dropped, because one token reads one account.
func (n ConnectorNote) learnNumber(known *store.LearnedNumbers) *store.LearnedNumbers {
	if !known.IsNew(n.Account, n.Number) {
		return known
	}
	if known.Account != n.Account {
		return &store.LearnedNumbers{Account: n.Account, Numbers: []string{n.Number}}
	}
	return &store.LearnedNumbers{Account: n.Account, Numbers: append(slices.Clone(known.Numbers), n.Number)}
}

// A CaptchaNote is what a node has seen of a form connector's CAPTCHA.
type CaptchaNote struct {
	WithToken    bool   `cbor:"1,keyasint,omitempty" since:"16"` // an accepted form had a token
	WithoutToken bool   `cbor:"2,keyasint,omitempty" since:"16"` // an accepted form had none
	WasAsked     bool   `cbor:"3,keyasint,omitempty" since:"16"` // the verifier was asked
	Failure      string `cbor:"4,keyasint,omitempty" since:"16"` // why it gave no verdict the last time, or ""

	Results store.CaptchaResults `cbor:"380,keyasint,omitzero" since:"17"` // since the node's last report
}

func (n CaptchaNote) appliedTo(c store.Connector, nowMs int64) store.ConnectorStats {
	stats := c.Stats
	if n.WithToken {
		stats.WithTokenMs = nowMs
	}
	if n.WithoutToken {
		stats.WithoutTokenMs = nowMs
	}
	if n.WasAsked {
		stats.CaptchaFailure = n.Failure
	}
	if known := c.CaptchaResults(); n.Results.Setup == known.Setup { // a late report may concern a replaced secret
		stats.Captcha = known.FollowedBy(n.Results)
	}
	return stats
}

// Validate implements Command.
func (c NoteConnectors) Validate() error {
	var check store.Validator
	if len(c.Notes) > store.MaxConnectors {
		check.Add("/notes", "too_many", "%d items, but at most %d are allowed", len(c.Notes), store.MaxConnectors)
		return check.Err()
	}
	for i, n := range c.Notes {
		check.CheckText(fmt.Sprintf("/notes/%d/reason", i), n.Reason, store.MaxIDBytes)
		check.CheckText(fmt.Sprintf("/notes/%d/detail", i), n.Detail, store.MaxAttributeRunes)
		check.CheckText(fmt.Sprintf("/notes/%d/detail", i), n.Captcha.Failure, store.MaxAttributeRunes)
		check.CheckText(fmt.Sprintf("/notes/%d/account", i), n.Account, store.MaxNameRunes)
		check.CheckText(fmt.Sprintf("/notes/%d/number", i), n.Number, store.MaxNameRunes)
	}
	return check.Err()
}

func (c NoteConnectors) apply(tx *Tx) (store.Result, error) {
	for _, n := range c.Notes {
		row, ok := tx.Connectors.ByID(n.ID)
		if !ok {
			continue
		}
		if n.Event {
			row.Stats.EventMs = tx.NowMs
		}
		if n.Rejected > 0 {
			row.Stats.Rejected += n.Rejected
			row.Stats.RejectedMs, row.Stats.Reason, row.Stats.Detail = tx.NowMs, n.Reason, n.Detail
		}
		row.Stats = n.Captcha.appliedTo(row, tx.NowMs)
		row.Learned = n.learnNumber(row.Learned)
		tx.Connectors.Put(row)
	}
	return store.Result{}, nil
}

// The kinds of connector that poll a mailbox.
const (
	IMAPKind         = "imap"
	Microsoft365Kind = "microsoft365"
)

// TwilioKind is the kind of connector that receives messages from Twilio.
const TwilioKind = "twilio"

// FormKind is the kind of connector that receives web forms.
const FormKind = "form"

// connectorKinds lists the supported providers.
var connectorKinds = []string{
	"whatsapp", TwilioKind, "chatwoot", "intercom", "zendesk", "email", IMAPKind, Microsoft365Kind, "telegram",
	store.SlackKind, store.SMTPKind, "generic", FormKind, store.TicketSystemKind,
}

// ConnectorKinds returns the supported providers. whatsapp also covers Messenger and Instagram,
// which share one app.
func ConnectorKinds() []string { return slices.Clone(connectorKinds) }

// dropConnectorSecrets deletes the connector's expired secrets.
func (tx *Tx) dropConnectorSecrets(handle store.ConnectorHandle) {
	row, ok := tx.Connectors.GetUnlessRemoved(handle)
	if !ok {
		return
	}
	left := slices.DeleteFunc(slices.Clone(row.Secrets), func(s store.ConnectorSecret) bool { return s.UntilMs != 0 && s.UntilMs <= tx.NowMs })
	if len(left) < len(row.Secrets) {
		row.Secrets = left
		tx.Connectors.Put(row)
	}
}

func connectorEventDetails(c store.Connector) store.EventDetails {
	return store.EventDetails{Connector: c.Handle}
}

// RotateConnectorSecret stores the value with which a provider has replaced a secret, such as a
// refresh token. The connector keeps its revision, because no one has changed it.
type RotateConnectorSecret struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The name of the secret.
	Name string `json:"name" cbor:"2,keyasint"`

	// Old is the stored value that the provider was shown. If an operator has entered another
	// since, the command is rejected.
	Old store.EncryptedSecret `json:"-" cbor:"3,keyasint"`
	New store.EncryptedSecret `json:"-" cbor:"4,keyasint"`
}

// Validate implements Command.
func (c RotateConnectorSecret) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckID("/name", c.Name)
	c.Old.Check(&check, "/old")
	c.New.Check(&check, "/new")
	return check.Err()
}

func (c RotateConnectorSecret) apply(tx *Tx) (store.Result, error) {
	row, _ := tx.Connectors.ByID(c.Connector)
	at := slices.IndexFunc(row.Secrets, func(s store.ConnectorSecret) bool {
		return s.Name == c.Name && s.UntilMs == 0 && slices.Equal(s.Sealed, c.Old)
	})
	if at < 0 {
		return store.Result{}, store.Reject(store.Superseded, "the secret %s of connector %q has been replaced or removed", c.Name, c.Connector)
	}
	row.Secrets = slices.Clone(row.Secrets)
	row.Secrets[at].Sealed = c.New
	tx.Connectors.Put(row)
	return store.Result{}, nil
}

// checkInbox validates the inbox, which every connector except a notifier needs.
func (c PutConnector) checkInbox(check *store.Validator) {
	switch {
	case store.ChannelOfNotifierKind(c.Kind) == 0:
		check.CheckID("/inbox", string(c.Inbox))
	case c.Inbox != "":
		check.Add("/inbox", "unexpected", "a connector of the kind %s sends notifications and has no inbox; omit it", c.Kind)
	}
}

// inbox returns the connector's inbox, which is the zero value for a notifier. It rejects a
// second notifier of a kind, which would send every notification twice.
func (c PutConnector) inbox(s *store.State) (store.Inbox, error) {
	if store.ChannelOfNotifierKind(c.Kind) == 0 {
		old, _ := s.Connectors.ByID(c.ID)
		inbox, ok := findReferencedInbox(s, c.Inbox, old.Inbox)
		if !ok {
			return inbox, store.RejectUnknownReference("/inbox", "inbox", string(c.Inbox))
		}
		return inbox, nil
	}
	for other := range s.Connectors.Active() {
		if other.Kind == c.Kind && other.ID != c.ID {
			return store.Inbox{}, store.Reject(store.TooManyConnectors, "connector %q already sends notifications through %s; change or delete it", other.ID, c.Kind)
		}
	}
	return store.Inbox{}, nil
}
