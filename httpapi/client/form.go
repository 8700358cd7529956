package client

import (
	"context"
	"net/http"
	"net/url"
)

// A Submission is a form that a customer has filled in.
type Submission struct {
	ID       string         `json:"id,omitempty"` // your own id, used for deduplication; by default, each call is a new submission
	Form     string         `json:"form"`         // the form's name, which rules can match
	From     Sender         `json:"from"`
	Fields   map[string]any `json:"fields,omitempty"` // the answers by label: strings, numbers, booleans or lists of strings
	Language string         `json:"language,omitempty"`
	Region   string         `json:"region,omitempty"`
	Tags     []string       `json:"tags,omitempty"` // added to the contact
}

// A FormOutcome is the effect of a form submission.
type FormOutcome struct {
	Blocked  bool      `json:"blocked"`  // the contact is blocked, so no lead was created
	Lead     string    `json:"lead"`     // the lead's id; empty if the contact is blocked or a rule is still waiting
	Decision *Decision `json:"decision"` // nil if no decision was made
	Reason   string    `json:"reason"`   // the decision as a sentence; empty without a decision
	Contact  struct {
		ID       string    `json:"id"`
		Owner    string    `json:"owner"`
		Warnings []Warning `json:"warnings"` // about the submission
	} `json:"contact"`

	Warnings []Warning `json:"warnings"` // the same as Contact.Warnings
}

// SubmitForm submits a form to an inbox, which creates a lead and routes it.
func (c *Client) SubmitForm(ctx context.Context, inbox string, s Submission) (*FormOutcome, error) {
	var out FormOutcome
	if _, err := c.Do(ctx, http.MethodPost, "/v1/inboxes/"+url.PathEscape(inbox)+"/forms", s, &out); err != nil {
		return nil, err
	}
	return &out, nil
}
