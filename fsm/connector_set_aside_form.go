package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A form that fails its CAPTCHA is set aside with the command that it would have been, so that recovering it gives the same lead.

// decodeSetAsideForm returns false for an item that is recovered as a message.
func decodeSetAsideForm(item store.SetAsideItem) (form SubmitForm, isForm bool) {
	command, err := DecodeItem(Item{Kind: kindOf(form), Body: item.Form})
	form, isForm = command.(SubmitForm)
	return form, isForm && err == nil
}

// recoverSetAsideForm submits the form of a listed item. The sender's other attempts stay, because their answers may differ.
func (tx *Tx) recoverSetAsideForm(list store.SetAsideList, at int, form SubmitForm) (store.Result, error) {
	if _, blocked := blockedSender(tx.State, form.identifyingSender(tx.State)); blocked {
		return store.Result{}, blockedItemRejection()
	}
	form.Inbox = tx.Inboxes.IDOf(list.Items[at].Inbox)
	result, err := form.submit(tx)
	if err == nil {
		list.Items = slices.Delete(slices.Clone(list.Items), at, at+1)
		tx.putSetAsideList(list)
	}
	return result, err
}

// deleteFailedAttemptsOf deletes the items in which the sender of an accepted form had tried to send it. Another form of theirs
// stays, because a newsletter sign-up does not replace a request for a quote.
func (tx *Tx) deleteFailedAttemptsOf(accepted SubmitForm) {
	isAttempt := func(item store.SetAsideItem) bool {
		if len(item.Form) == 0 || !item.HasAddress(accepted.From) {
			return false
		}
		rejected, _ := decodeSetAsideForm(item)
		return rejected.Inbox == accepted.Inbox && rejected.Form == accepted.Form
	}
	for _, list := range slices.Collect(tx.SetAside.All()) {
		connector, _ := tx.Connectors.Get(list.Connector)
		if connector.Kind == FormKind && slices.ContainsFunc(list.Items, isAttempt) {
			list.Items = slices.DeleteFunc(slices.Clone(list.Items), isAttempt)
			tx.putSetAsideList(list)
		}
	}
}
