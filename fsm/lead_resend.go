package fsm

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An OriginalSubmission says how a submission was read when it first arrived.
type OriginalSubmission struct {
	// Whether anybody can have sent the form, so that it only fills in what an existing contact lacks.
	Public bool `json:"public"`
	// The sender's phone number, if `from` has their email address.
	Phone string `json:"phone"`
	// The fields that the contact gets, instead of the answers.
	ContactFields map[string]string `json:"contact_fields"`
	// The fields that only rules read.
	RuleFields map[string]string `json:"rule_fields"`
	// For each field in which a comma does not end a value, the values that were submitted, one per line.
	ListItems map[string]string `json:"list_items,omitempty"`
	// The subject that rules read.
	Subject string `json:"subject"`
	// The message that rules read.
	Message string `json:"message"`
}

// contactDetails returns what a submission keeps so that it can be resent after a failover or rollback.
func (c SubmitForm) contactDetails(s *store.State) *store.SubmittedDetails {
	if !s.Has(feature.ResendableForms) {
		return nil
	}
	return &store.SubmittedDetails{
		Address:  c.From.Address,
		Name:     c.From.Name,
		Phone:    c.Phone.Address,
		Language: c.Language,
		Region:   c.Region,
		Tags:     c.Tags,
		Fields:   store.SortedAttributes(c.Fields),
		Public:   c.Public,
	}
}

// ErasureReference returns a name for a contact that survives an erasure, a restore and a recovery.
func ErasureReference(contact store.Contact) store.ContactID {
	return store.ContactID(fmt.Sprintf(erasedIDFormat, contact.Handle, contact.CreatedMs))
}

// IsContactErased reports whether the contact with an id or an ErasureReference was erased, also after a merge.
func IsContactErased(s *store.State, id store.ContactID) bool {
	contact, found := FindErasedContact(s, id)
	return found && s.SurvivingContact(contact).ErasedMs != 0
}
