package mailbox

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/mail"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

const (
	// graphFields are the properties that stand in for the header. Graph omits
	// internetMessageHeaders for sent mail, and documents it only for single messages.
	graphFields = "receivedDateTime,sentDateTime,from,sender,replyTo,toRecipients,ccRecipients,internetMessageId,conversationId,webLink,isDraft"

	// maxDeltaResults is the most messages that a filtered delta query returns. Microsoft does not
	// say whether that counts per round, so the query is restarted before its total gets there.
	maxDeltaResults = 5000
)

type graphMessage struct {
	ID         string           `json:"id"`
	Received   time.Time        `json:"receivedDateTime"` // zero if the entry is a deletion or an update
	Sent       time.Time        `json:"sentDateTime"`
	From       graphRecipient   `json:"from"`
	Sender     graphRecipient   `json:"sender"`
	ReplyTo    []graphRecipient `json:"replyTo"`
	To         []graphRecipient `json:"toRecipients"`
	Cc         []graphRecipient `json:"ccRecipients"`
	InternetID string           `json:"internetMessageId"`
	Thread     string           `json:"conversationId"`
	WebLink    string           `json:"webLink"`
	Draft      bool             `json:"isDraft"`
}

type graphRecipient struct {
	Address mail.Address `json:"emailAddress"`
}

// listNewMail implements mailSource.
func (g *graphSource) listNewMail(ctx context.Context, f folder, from folderBookmark, since time.Time) (folderListing, error) {
	name := cmp.Or(f.name, map[bool]string{false: "inbox", true: "sentitems"}[f.sent])
	if from.Name == name && g.isOwnURL(from.Link) {
		messages, link, err := fetchAllPages[graphMessage](ctx, g, from.Link)
		if err != nil && !isDeltaExpired(err) {
			return folderListing{}, g.classifyError(err)
		}
		if count := from.Count + len(messages); err == nil && link != "" && count < maxDeltaResults {
			return folderListing{items: itemsOf(messages), next: folderBookmark{Name: name, Link: link, Count: count}}, nil
		}
	}
	found, err := g.startDeltaQuery(ctx, name, since)
	if err != nil {
		return folderListing{}, g.classifyError(err)
	}
	return found, nil
}

// startDeltaQuery starts a new delta query. The query also reports older mail that is moved into
// the folder later, so it reaches as far back as leaves it half of maxDeltaResults for new mail.
// Only $orderby guarantees that the results within that limit are the newest.
func (g *graphSource) startDeltaQuery(ctx context.Context, name string, since time.Time) (folderListing, error) {
	id, err := g.folderID(ctx, name)
	if err != nil {
		return folderListing{}, err
	}
	path := g.mailbox + "/mailFolders/" + url.PathEscape(id) + "/messages"
	query := func(since time.Time) string {
		return "?$select=" + graphFields + "&$filter=receivedDateTime+ge+" + since.UTC().Format(time.RFC3339)
	}
	delta := func(since time.Time) ([]graphMessage, string, error) {
		messages, link, err := fetchAllPages[graphMessage](ctx, g, path+"/delta"+query(since)+"&changeType=created&$orderby=receivedDateTime+desc")
		if err == nil && link == "" {
			err = unavailableError(g.host).withCause("the response has no delta link")
		}
		return messages, link, err
	}
	messages, link, err := delta(since)
	count := len(messages)
	if err == nil && count > maxDeltaResults/2 {
		slices.SortFunc(messages, func(a, b graphMessage) int { return b.Received.Compare(a.Received) })
		messages, link, err = delta(messages[maxDeltaResults/2].Received)
		if count = len(messages); err == nil { // listed after the delta query, so that nothing falls between them
			messages, _, err = fetchAllPages[graphMessage](ctx, g, path+query(since)+"&$orderby=receivedDateTime&$top="+graphPageSize)
		}
	}
	return folderListing{items: itemsOf(messages), next: folderBookmark{Name: name, Link: link, Count: count}, scanned: true}, err
}

// folderID resolves a path of display names, such as Inbox/Billing. Inbox and the other
// well-known names work in every language.
func (g *graphSource) folderID(ctx context.Context, path string) (string, error) {
	type child struct{ ID, DisplayName string }
	id := "msgfolderroot"
	for i, name := range strings.Split(path, "/") {
		if known := strings.ToLower(name); i == 0 && slices.Contains([]string{"inbox", "sentitems", "archive", "junkemail"}, known) {
			id = known
			continue
		}
		children, _, err := fetchAllPages[child](ctx, g, g.mailbox+"/mailFolders/"+url.PathEscape(id)+"/childFolders?$select=displayName&$top="+graphPageSize)
		if err != nil {
			return "", err
		}
		at := slices.IndexFunc(children, func(c child) bool { return strings.EqualFold(c.DisplayName, name) })
		if at < 0 {
			return "", newPollError(reasonNotFound, "the mailbox has no folder %q; check the settings folders and sent_folder", path)
		}
		id = children[at].ID
	}
	return id, nil
}

func itemsOf(messages []graphMessage) (items []mailItem) {
	for _, m := range messages {
		if m.Received.IsZero() || m.Draft {
			continue
		}
		var header bytes.Buffer
		writeHeaderField(&header, "From", addressList(m.From))
		writeHeaderField(&header, "Sender", addressList(m.Sender))
		writeHeaderField(&header, "Reply-To", addressList(m.ReplyTo...))
		writeHeaderField(&header, "To", addressList(m.To...))
		writeHeaderField(&header, "Cc", addressList(m.Cc...))
		writeHeaderField(&header, "Date", cmp.Or(m.Sent, m.Received).UTC().Format(time.RFC1123Z))
		writeHeaderField(&header, "Message-ID", cmp.Or(m.InternetID, m.ID))
		writeHeaderField(&header, "References", "<"+m.Thread+">")
		items = append(items, mailItem{id: m.ID, Mail: connectors.Mail{Header: header.Bytes(), Received: m.Received, URL: m.WebLink}})
	}
	return items
}

func addressList(recipients ...graphRecipient) string {
	var list []string
	for _, r := range recipients {
		if strings.Contains(r.Address.Address, "@") { // internal senders may have an X.500 address
			list = append(list, r.Address.String())
		}
	}
	return strings.Join(list, ", ")
}

// writeHeaderField unfolds the value, so that it cannot add a field.
func writeHeaderField(header *bytes.Buffer, name, value string) {
	fmt.Fprintf(header, "%s: %s\r\n", name, store.SanitizeText(value, maxHeaderBytes))
}

// automaticMailHeaders lists the fields that have no property in Graph. They identify automatic mail.
var automaticMailHeaders = strings.Fields(`return-path auto-submitted precedence content-type x-autoreply x-autorespond
	x-failed-recipients list-id list-post list-unsubscribe in-reply-to x-auto-response-suppress x-ms-exchange-inbox-rules-loop ` +
	strings.ToLower(connectors.OwnMailHeader))

// completeHeader implements mailSource. An email whose header is unavailable, for example because
// it has been deleted, counts as written by a person.
func (g *graphSource) completeHeader(ctx context.Context, it *mailItem) error {
	if it.Sent {
		return nil
	}
	var message struct {
		Headers []struct{ Name, Value string } `json:"internetMessageHeaders"`
	}
	err := g.get(ctx, g.mailbox+"/messages/"+url.PathEscape(it.id)+"?$select=internetMessageHeaders", &message)
	if no, ok := errors.AsType[*graphError](err); ok && no.IsPersistent() && no.Reason != provider.Unauthorized {
		return nil
	}
	if err != nil {
		return g.classifyError(err)
	}
	header := bytes.NewBuffer(slices.Clip(it.Header))
	for _, field := range message.Headers {
		if slices.Contains(automaticMailHeaders, strings.ToLower(field.Name)) {
			writeHeaderField(header, field.Name, field.Value)
		}
		if strings.EqualFold(field.Name, "Subject") {
			writeHeaderField(header, "Thread-Topic", field.Value) // as Subject, it would change the email's id
		}
	}
	it.Header = header.Bytes()
	return nil
}

// fetchInto implements mailSource. No email is skipped, because a listing suffices to assign it.
func (*graphSource) fetchInto(context.Context, *folderListing, []uint32) error { return nil }

// close implements mailSource.
func (*graphSource) close() {}
