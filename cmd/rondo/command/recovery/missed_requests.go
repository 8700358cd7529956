package recovery

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A batchRequest is a line for rondo batch.
type batchRequest struct {
	Method string     `json:"method"`
	Path   string     `json:"path"`
	Body   intakeBody `json:"body"`

	UnlessErased store.ContactID  `json:"unless_erased"`
	Outcome      *fsm.LostOutcome `json:"outcome,omitempty"`
}

// An intakeBody is the body of a message, a form or a new conversation. It has the original id, so
// the cluster ignores a request that the sender has repeated too.
type intakeBody struct {
	ID         string            `json:"id"`
	From       map[string]string `json:"from,omitempty"`
	Contact    store.ContactID   `json:"contact,omitempty"`
	Inbox      store.InboxID     `json:"inbox,omitempty"`
	Form       string            `json:"form,omitempty"`
	Fields     orderedAnswers    `json:"fields,omitempty"`
	Language   string            `json:"language,omitempty"`
	Region     string            `json:"region,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Tags       []string          `json:"tags,omitempty"`
	Priority   uint8             `json:"priority,omitempty"`
	Requires   store.Requirement `json:"requires,omitzero"`

	Original *fsm.OriginalSubmission `json:"original,omitempty"`
}

// printMissedRequests prints what customers sent after an entry. It names each event that cannot be sent again.
func printMissedRequests(out, warnings io.Writer, s *recovery.SurvivingNodeData, after uint64) error {
	lines := json.NewEncoder(out)
	printed := map[[3]string]bool{} // one message can cause several events
	printedContacts := map[store.ContactID]bool{}
	var sharedMs int64 // if it is unknown, any contact may be lost
	if replaced := s.Lineage.ReplacementOf(s.State.ClusterID); replaced != nil {
		sharedMs = replaced.SharedMs
	}
	outcomes := newOutcomeFinder(s, after, sharedMs)
	for r := range s.EventsAfter(after) {
		if !isCustomerRequest(s.State, r) {
			continue
		}
		request, err := requestOf(s.State, r)
		if err != nil {
			fmt.Fprintf(warnings, "Event %s (%s) cannot be sent again: %v.\n", r.ID, r.Event, err)
			continue
		}
		key := [3]string{request.Path, request.Body.Form, request.Body.ID}
		if printed[key] {
			continue
		}
		printed[key] = true
		contact := customerOf(s.State, r)
		request.UnlessErased = fsm.ErasureReference(contact)
		request.Outcome = outcomes.findOutcome(r)
		if request.Body.Contact != "" && contact.CreatedMs >= sharedMs && !printedContacts[contact.ID] {
			printedContacts[contact.ID] = true
			if err := lines.Encode(newContactRequest(contact)); err != nil {
				return fmt.Errorf("write the requests: %w", err)
			}
		}
		if err := lines.Encode(request); err != nil {
			return fmt.Errorf("write the requests: %w", err)
		}
	}
	return nil
}

// newContactRequest returns the line that creates a contact without addresses, unless it exists again.
func newContactRequest(contact store.Contact) map[string]any {
	return map[string]any{
		"method":        http.MethodPut,
		"path":          "/v1/contacts/" + url.PathEscape(string(contact.ID)),
		"if_match":      "0",
		"unless_erased": fsm.ErasureReference(contact),
		"body":          map[string]string{"name": contact.Name},
	}
}

func isCustomerRequest(s *store.State, r store.Record) bool {
	switch r.Event {
	case store.FormSubmitted:
		return true
	case store.MessageReceived, store.ConversationReopened:
		isForm := slices.ContainsFunc(s.Submissions.OfLead(r.Conversation), func(row store.Submission) bool { return row.ID == r.MessageID })
		return r.MessageID != "" && !r.Automatic && !isForm // a form has an event of its own
	case store.ConversationOpened:
		conversation, _ := s.ConversationIncludingDeleted(r.Conversation)
		return !conversation.Lead && conversation.Direction == store.Inbound
	default:
		return false
	}
}

// requestOf rebuilds the request that caused an event.
func requestOf(s *store.State, r store.Record) (batchRequest, error) {
	conversation, _ := s.ConversationIncludingDeleted(r.Conversation)
	inbox, _ := s.Inboxes.Get(cmp.Or(r.Inbox, conversation.Inbox))
	inboxPath := "/v1/inboxes/" + url.PathEscape(string(inbox.ID))
	customer := customerOf(s, r)
	body := intakeBody{ID: r.MessageID, From: map[string]string{"address": cmp.Or(customer.Addresses...)}}
	if customer.Name != "" {
		body.From["name"] = customer.Name
	}
	if r.Event == store.ConversationOpened {
		body.Tags, body.Requires = r.Tags, conversation.Requires
		body.Attributes = attributesByName(conversation.Attributes)
	}
	switch {
	case customer.ErasedMs != 0:
		return batchRequest{}, errors.New("the contact was erased")
	case r.Event == store.FormSubmitted:
		submission, found := s.Submissions.OfEvent(r.Number)
		if !found {
			return batchRequest{}, errors.New("the form's answers were not stored")
		}
		body = newFormBody(s, r, submission)
		return batchRequest{Method: http.MethodPost, Path: inboxPath + "/forms", Body: body}, nil
	case r.MessageID != "":
		return batchRequest{Method: http.MethodPost, Path: inboxPath + "/messages", Body: body}, nil
	}
	body.ID, body.Inbox, body.Priority = string(conversation.ID), inbox.ID, r.Routing.Priority
	if len(customer.Addresses) == 0 {
		body.From, body.Contact = nil, customer.ID
	}
	return batchRequest{Method: http.MethodPost, Path: "/v1/conversations", Body: body}, nil
}
