package connectors

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// InboxMapSetting is the connector setting that holds an InboxMap.
const InboxMapSetting = "only_inboxes"

// MaxInboxMapEntries limits the entries of an InboxMap.
const MaxInboxMapEntries = 200

// Special ids in an InboxMap.
const (
	AnySource = "*"    // matches every conversation
	NoSource  = "none" // matches a ticket that has no group or team
)

// sourceKinds lists, by kind of connector, the ways in which the provider divides an account.
// The first is the default in an InboxMap.
var sourceKinds = map[string][]string{
	"chatwoot": {"inbox", "team"}, "zendesk": {"group", "brand"}, "intercom": {"team"}, store.TicketSystemKind: {"group"},
	"whatsapp": {"number", "page"}, "twilio": {"number"}, "email": {"address"}, "generic": {"account"},
}

// SourceKinds returns the kinds of source that a kind of connector can map, if any.
func SourceKinds(connectorKind string) []string { return sourceKinds[connectorKind] }

// sourceID returns the id of the place's source of one kind, or "".
func (p Location) sourceID(kind string) string {
	switch kind {
	case "team":
		return p.Team
	case "group":
		return p.Group
	case "brand":
		return p.Brand
	case "page", "account":
		if p.Channel == whatsApp {
			return ""
		}
		return p.Account
	default:
		return p.Inbox
	}
}

// Attributes returns the conversation attributes that expose the place to rules, such as
// provider_group. A source that the place lacks has an empty value.
func (p Location) Attributes(connectorKind string) map[string]string {
	attributes := map[string]string{}
	for _, kind := range sourceKinds[connectorKind] {
		attributes["provider_"+kind] = store.SanitizeText(p.sourceID(kind), store.MaxNameRunes)
	}
	return attributes
}

// An InboxMap selects the sources at a provider that a connector takes, and the inbox of each.
// The first matching entry applies. An empty InboxMap takes the whole account.
type InboxMap []InboxMapEntry

// An InboxMapEntry is written [KIND:]ID[=INBOX], such as brand:12=sales.
type InboxMapEntry struct {
	Kind, ID string
	Inbox    store.InboxID // "": the connector's inbox
}

var (
	numericSource = regexp.MustCompile(`^([0-9]+|` + NoSource + `)$`)
	numberSource  = regexp.MustCompile(`^(\+[0-9]+|[0-9]{3,8})$`) // E.164, or a short code
	anySource     = regexp.MustCompile(`^\S+$`)
	namedSource   = regexp.MustCompile(`^.+$`)
	sourceFormats = map[string]*regexp.Regexp{
		"inbox": numericSource, "team": numericSource, "group": numericSource, "brand": numericSource, "page": numericSource,
		"number": numberSource, "address": regexp.MustCompile(`^[^\s:]+@\S+$`),
	}
)

// ParseInboxMap parses entries that are separated by commas. Its error is suitable for the
// person setting up the connector.
func ParseInboxMap(connectorKind, text string) (InboxMap, error) {
	var m InboxMap
	for written := range strings.SplitSeq(text, ",") {
		if written = strings.TrimSpace(written); written == "" {
			continue
		}
		entry, err := parseInboxMapEntry(connectorKind, written)
		switch {
		case err != nil:
			return nil, err
		case len(m) == MaxInboxMapEntries:
			return nil, fmt.Errorf("at most %d entries are allowed; use %s for the remaining sources", MaxInboxMapEntries, AnySource)
		case slices.ContainsFunc(m, func(e InboxMapEntry) bool { return e.ID == AnySource || e.Kind == entry.Kind && e.ID == entry.ID }):
			return nil, fmt.Errorf("%q can never match, because an earlier entry covers it; remove it or move it forward", store.SanitizeText(written, maxTypeRunes))
		}
		m = append(m, entry)
	}
	if len(m) == 0 && text != "" {
		return nil, errors.New("there is no entry; enter one such as 5=sales, or omit the setting")
	}
	return m, nil
}

func parseInboxMapEntry(connectorKind, written string) (InboxMapEntry, error) {
	kinds := sourceKinds[connectorKind]
	source, inbox, mapped := strings.Cut(written, "=")
	if len(kinds) == 0 {
		return InboxMapEntry{}, errors.New("this provider has no inboxes to map; omit the setting")
	}
	e := InboxMapEntry{kinds[0], strings.TrimSpace(source), store.InboxID(strings.TrimSpace(inbox))}
	if kind, id, found := strings.Cut(e.ID, ":"); found && slices.Contains(kinds, kind) {
		e.Kind, e.ID = kind, strings.TrimSpace(id)
	}
	if e.Kind == "number" {
		_, e.ID = cutTwilioScheme(strings.NewReplacer(" ", "", "-", "", "(", "", ")", "").Replace(e.ID))
	}
	format := cmp.Or(sourceFormats[e.Kind], anySource)
	if connectorKind == store.TicketSystemKind {
		format = namedSource
	}
	if e.ID != AnySource && !format.MatchString(e.ID) || mapped && e.Inbox == "" {
		return e, fmt.Errorf("%q is not valid; write KIND:ID or KIND:ID=INBOX, where KIND is %s and ID is the provider's id, address or number with its + prefix",
			store.SanitizeText(written, maxTypeRunes), strings.Join(kinds, " or "))
	}
	return e, nil
}

// Inbox returns the inbox for an event. ok is false if the connector must leave the event alone.
func (m InboxMap) Inbox(e Event) (inbox store.InboxID, ok bool) {
	for _, entry := range m {
		id := e.sourceID(entry.Kind)
		isNamed := func(source string) bool { return strings.EqualFold(entry.ID, source) }
		hasSource := isNamed(id) || slices.ContainsFunc(e.Groups, isNamed)
		if entry.ID == AnySource || hasSource || entry.ID == NoSource && id == "" && e.Ticket.Status != "" {
			return entry.Inbox, true
		}
	}
	return "", len(m) == 0
}

// InboxOf returns the inbox for one source, whatever other sources its conversations have.
func (m InboxMap) InboxOf(kind, id string) (inbox store.InboxID, ok bool) {
	for _, entry := range m {
		if entry.ID == AnySource || entry.Kind == kind && entry.ID == id {
			return entry.Inbox, true
		}
	}
	return "", len(m) == 0
}

// Inboxes returns the inboxes that m uses, sorted. own is the connector's inbox.
func (m InboxMap) Inboxes(own store.InboxID) (list []store.InboxID) {
	for _, entry := range m {
		list = append(list, cmp.Or(entry.Inbox, own))
	}
	slices.Sort(list)
	return slices.Compact(list)
}
