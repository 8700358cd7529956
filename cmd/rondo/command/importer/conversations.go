package importer

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

// A conversationImporter opens conversations.
type conversationImporter struct {
	index    *nameIndex
	inbox    string
	statuses openByStatus
	ledger   importedRecordTracker // by the addressKey of the sender
}

func newConversationImporter(ctx context.Context, r *nameIndex, inbox string, statusFlags []string) (o *conversationImporter, err error) {
	if r.inboxes, err = r.fetchNames(ctx, catalog.Inbox, r.addInboxPhoneRules); err != nil {
		return nil, err
	}
	o = &conversationImporter{index: r}
	if o.statuses, err = parseStatusFlags(statusFlags); err == nil && inbox != "" {
		o.inbox, err = r.resolveInbox("--inbox", inbox)
	}
	return o, err
}

func (o *conversationImporter) columns() []sheet.Column {
	columns := slices.Clone(conversationColumns)
	if o.inbox == "" {
		columns[1].Optional, columns[1].Flag = false, "--inbox"
	}
	return columns
}

// orderingKeys serialises rows without an assignee, so that they take turns in file order.
func (o *conversationImporter) orderingKeys(r row) (bool, []string) {
	assignee, _ := o.index.resolveAgent("assignee", r.cells["assignee"]) // take rejects the row
	sender, _ := parseSender(r)
	return assignee == "", append(sender.addressKeys(false), conversationID(r))
}

// conversationID returns a row's id without the # that help desks show before ticket numbers.
// A phone number or the customer's email address is no id, because an id survives erasure. Another
// id with an @ is kept, because a Message-ID has that form.
func conversationID(r row) string {
	id := strings.TrimPrefix(r.cells["id"], "#")
	own := slices.Contains(person{Addresses: r.senders}.addressKeys(false), addressKey(id))
	number := id
	if ticketNumber.MatchString(id) { // like plain digits, it is a phone number only if it is the customer's
		number = strings.Replace(id, "-", "", 1)
	}
	if store.IsEmailOrPhone(number, r.senders) && (own || !strings.Contains(id, "@")) {
		return ""
	}
	return id
}

// ticketNumber matches a serial number with a prefix, such as 2-245599. A phone number in two groups
// usually starts with a zero or a plus.
var ticketNumber = regexp.MustCompile(`^[1-9]\d*-\d+$`)

// namedAddress matches HubSpot's form of a contact: Ann Lee (ann@example.com).
var namedAddress = regexp.MustCompile(`^(.*?)\(([^() ]+@[^() ]+)\)`)

// firstContactWithEmail returns the first of HubSpot's associated contacts that has an email address. The
// others are only names, and as an address a name would join all namesakes.
func firstContactWithEmail(cell string) string {
	for contact := range strings.SplitSeq(cell, ";") {
		if strings.Contains(contact, "@") {
			return strings.TrimSpace(contact)
		}
	}
	return ""
}

// findContactID returns a row's contact id, or "" if there is no such contact and the row has an
// address instead. Exports have the ids of their own product, and Freshdesk's are addresses.
func findContactID(ctx context.Context, c *client.Client, r row) (string, error) {
	id := r.cells["contact id"]
	if id == "" || r.cells["from"] == "" && !store.IsEmailOrPhone(id, nil) {
		return id, nil
	}
	if !customertext.HasOnlyIDCharacters(id) {
		return "", nil
	}
	found, err := fetchPerson(ctx, c, catalog.Contact.Path(), id)
	if problem := new(client.Problem); errors.As(err, &problem) && problem.Status == http.StatusForbidden {
		return id, nil // a caller who may not read contacts can still open conversations
	}
	return found.ID, err
}

// parseSender returns the customer of a row that names no known contact.
func parseSender(r row) (person, error) {
	from, name := decimalZero.ReplaceAllString(r.cells["from"], "$1"), r.cells["name"]
	if id := r.cells["contact id"]; from == "" && store.IsEmailOrPhone(id, nil) {
		from = id
	}
	if found := namedAddress.FindStringSubmatch(from); found != nil {
		from, name = found[2], cmp.Or(name, found[1])
	}
	if from == "" {
		return person{}, cli.UsageErrorf("the row has no customer address (from) and no contact id: add one, or name its column with --map")
	}
	return person{Name: collapseWhitespace(name), Addresses: []string{from}}, checkAddress("from", from)
}

// A conversationPlan is the plan for one conversation. If assignee is "", the inbox routes it.
type conversationPlan struct {
	id       string
	body     cli.Doc
	assignee string
	sender   person // the zero value if the row has a contact id
	note     notice
	warnings []notice
}

func (o *conversationImporter) importRow(ctx context.Context, to importTarget, r row) (rowResult, error) {
	if open, err := o.statuses.isOpen(r.cells["status"]); !open {
		return rowResult{ID: conversationID(r), Outcome: skipped, Detail: "status is " + strings.ToLower(r.cells["status"])}, err
	}
	contact, err := findContactID(ctx, to.Client, r)
	if err != nil {
		return rowResult{ID: conversationID(r)}, err
	}
	plan, err := o.planConversation(r, contact)
	if err == nil && plan.sender.Name != "" {
		err = o.checkSender(ctx, to.Client, plan.id, plan.sender)
	}
	if err != nil {
		return rowResult{ID: plan.id}, err
	}
	if to.readOnly {
		a, err := plan.predictResult(ctx, to.Client)
		a.Warnings = plan.warnings
		return a.withNote(plan.note), err
	}
	a, err := plan.execute(ctx, to.Client, fsm.ImportKeyPrefix+r.computeFingerprint(conversationColumns).String())
	if err == nil && plan.sender.Name != "" {
		o.ledger.record(addressKey(plan.sender.Addresses[0]), lastImportedRow{line: r.line, name: plan.sender.Name})
	}
	a.Warnings = plan.warnings
	return a.withNote(plan.note), err
}

// checkSender rejects a row that would add its conversation to another person's contact. An email
// address outweighs a name that the cluster spells differently, but not one in the same file.
func (o *conversationImporter) checkSender(ctx context.Context, c *client.Client, id string, sender person) error {
	address := sender.Addresses[0]
	existing, err := findContactByAddress(ctx, c, address)
	if problem := new(client.Problem); errors.As(err, &problem) && problem.Status == http.StatusForbidden {
		return nil // a caller who may not read contacts can still open conversations
	}
	if err != nil || existing.compareNames(sender) != different {
		return err
	}
	earlier := o.ledger.get(addressKey(address))
	if strings.Contains(addressKey(address), "@") && sender.compareNames(person{Name: earlier.name}) != different {
		return nil
	}
	if _, err := c.Do(ctx, http.MethodGet, "/v1/conversations/"+url.PathEscape(id), nil, nil); err == nil && earlier.line == 0 {
		return nil // an earlier run imported the row, and the contact was renamed since
	}
	return cli.UsageErrorf("%s belongs to the contact %q%s, who seems to be another person: use the customer's own address, or empty the name if it is the same person",
		address, existing.Name, earlier.describeRow())
}

func (o *conversationImporter) planConversation(r row, contact string) (conversationPlan, error) {
	p := conversationPlan{id: cmp.Or(conversationID(r), "i"+r.computeFingerprint(conversationColumns).String())}
	inbox, err := o.inbox, error(nil)
	if named := r.cells["inbox"]; named != "" {
		if inbox, err = o.index.resolveInbox("inbox", named); err != nil {
			err = cli.UsageErrorf("%w, or ignore the column with --map inbox= and use --inbox", err)
		}
	} else if inbox == "" {
		err = cli.UsageErrorf("inbox is empty: fill in the column or use --inbox")
	}
	if err != nil {
		return p, err
	}
	p.body = cli.Doc{"id": p.id, "inbox": inbox, "direction": "inbound"}
	if contact != "" {
		p.body["contact"] = contact
	} else {
		if p.sender, err = parseSender(r); err != nil {
			return p, err
		}
		if rules, hasPhones := o.index.phoneRules[inbox]; hasPhones && nationalNumber.MatchString(p.sender.Addresses[0]) {
			p.warnings = checkPhoneNumber(p.sender.Addresses[0], rules)
		}
		from := cli.Doc{"address": p.sender.Addresses[0]}
		if p.sender.Name != "" {
			from["name"] = p.sender.Name
		}
		p.body["from"] = from
	}
	labels := r.cells["tags"]
	if len(splitList(labels)) == 1 { // Zendesk separates tags with spaces
		labels = strings.ReplaceAll(labels, " ", ",")
	}
	tags, lost := labelsToTags(labels)
	if p.note = lostTagsNote(lost); len(tags) > 0 {
		p.body["tags"] = toAnySlice(tags)
	}
	if priority := r.cells["priority"]; priority != "" {
		if p.body["priority"], err = parsePriority(priority); err != nil {
			return p, err
		}
	}
	if p.assignee, err = o.index.resolveAgent("assignee", r.cells["assignee"]); p.assignee != "" {
		p.body["status"] = "pending" // prevents routing, so no turn is used before the assignment
	}
	return p, err
}

func describeAssignee(agent *string) string {
	if agent == nil {
		return "unassigned"
	}
	return "assigned to " + *agent
}

// predictResult predicts the result of execute with reads alone.
func (p conversationPlan) predictResult(ctx context.Context, c *client.Client) (rowResult, error) {
	var existing struct{ Assignee *string }
	_, err := c.Do(ctx, http.MethodGet, "/v1/conversations/"+url.PathEscape(p.id), nil, &existing)
	switch {
	case !client.IsNotFound(err):
		return rowResult{ID: p.id, Outcome: unchanged, Detail: describeAssignee(existing.Assignee)}, err
	case p.assignee == "":
		return rowResult{ID: p.id, Outcome: created, Detail: "routed by the inbox"}, nil
	}
	return rowResult{ID: p.id, Outcome: created, Detail: describeAssignee(&p.assignee)}, nil
}

// execute opens the conversation and assigns it. It does not override the result of an earlier run
// or a later decision.
func (p conversationPlan) execute(ctx context.Context, c *client.Client, key string) (rowResult, error) {
	var opened struct {
		Opened, Blocked bool
		Conversation    struct {
			Status   string
			Assignee *string
		}
	}
	a := rowResult{ID: p.id, Outcome: created}
	meta, err := c.Do(ctx, http.MethodPost, "/v1/conversations", p.body, &opened, client.Key(key))
	switch {
	case err != nil:
		return a, err
	case opened.Blocked:
		return rowResult{ID: p.id, Outcome: skipped, Detail: "the contact is blocked"}, nil
	case meta.Replayed || meta.Status != http.StatusCreated:
		a.Outcome = unchanged
	}
	a.Detail = describeAssignee(opened.Conversation.Assignee)
	if p.assignee == "" || opened.Conversation.Status != "pending" {
		return a, nil
	}
	assignBody := cli.Doc{"agent": p.assignee, "if_assignee": opened.Conversation.Assignee} // a bot, or nobody
	meta, err = c.Do(ctx, http.MethodPut, "/v1/conversations/"+url.PathEscape(p.id)+"/assignee", assignBody, nil, client.Key(key+"-a"))
	if problem, ok := errors.AsType[*client.Problem](err); ok && a.Outcome == unchanged && problem.Status == http.StatusConflict {
		a.Detail = "changed since the last import"
		return a, nil
	}
	if err == nil && !meta.Replayed {
		a.Outcome = created
	}
	a.Detail = describeAssignee(&p.assignee)
	return a, err
}
