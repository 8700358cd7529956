package ingest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// The company is the connector's own addresses and those of the agents. Everyone else is an outsider.
//
// The company's email is a reply if it continues a thread and To names that thread's customer, or if the mailbox sent it to
// others. A recipient alone proves nothing, because an alias or a colleague who is no agent looks like any other outsider.
// mail_handover.go has the company's email that is a customer's request, and mail_automation.go the weight of each mark.
//
// When in doubt, an email is a request: a wrong request costs a turn, but few people read the set-aside list.
//
// Invariant: any other incoming email that a person may have written is a request or is listed, for its outside author if it has one.
// Invariant: From can be forged, so outside the sent folders an agent's email claims no conversation, unless
// the address is in the setting own. At most it opens an outbound one, whose answer goes to that agent.
// Invariant: a conversation's customer never answers it, and the company's email never counts as another customer's message.

// Interpret returns e as what it is, given the cluster's agents, contacts, threads and accepted senders.
// Ingest does this itself, so pass it the original event.
func (t Ingester) Interpret(c store.Connector, e connectors.Event) connectors.Event {
	v := t.View(0)
	if e.Mail != nil && e.Kind != connectors.Ignored && v.Has(feature.SetAsideItems) {
		return t.newMailReader(v, c, e).interpret()
	}
	e = t.withThreadBranch(c, e)
	if e.Reason == store.AsideBot {
		sender := append(t.normalizedAddresses(v, c, e), store.Sender{})[0]
		if decision, _ := v.SetAside.OfConnector(c.Handle).DecisionOn(sender); decision.Accepted {
			return admitGenerated(e)
		}
	}
	return e
}

func admitGenerated(e connectors.Event) connectors.Event {
	e.Automatic, e.Reason = false, ""
	e.Traits |= store.TraitGenerated
	return e
}

// A mailReader interprets one email.
type mailReader struct {
	ingester  Ingester
	state     *store.State
	connector store.Connector
	event     connectors.Event
	envelope  *connectors.Envelope

	ownList     []string           // the mailbox's address first
	own, agents map[string]bool    // lower-case addresses
	thread      store.Conversation // the zero value if the thread has none
}

func (t Ingester) newMailReader(v *store.State, c store.Connector, e connectors.Event) mailReader {
	r := mailReader{ingester: t, state: v, connector: c, event: e, envelope: e.Mail, own: map[string]bool{}, agents: map[string]bool{}}
	r.ownList = store.OwnAddresses(c.Setting)
	for _, address := range r.ownList {
		r.own[strings.ToLower(address)] = true
	}
	for agent := range v.Agents.AscendByID("") {
		if agent.Email != "" {
			r.agents[strings.ToLower(agent.Email)] = true
		}
	}
	r.thread, _ = linkedConversation(v, c, e)
	return r
}

func (r mailReader) isOutsider(p connectors.Person) bool {
	return p.Email != "" && !r.own[p.Email] && !r.agents[p.Email]
}

// isInCompany also covers the outsiders in the company's domains, such as aliases and colleagues who are no agents.
func (r mailReader) isInCompany(p connectors.Person) bool {
	return r.state.IsCompanyAddress(p.Email, r.ownList)
}

func (r mailReader) contactOf(p connectors.Person) store.ContactHandle {
	contact, _ := r.ingester.findContact(r.state, r.connector, connectors.Event{Customer: connectors.Person{Email: p.Email}})
	return contact.Handle
}

func (r mailReader) isThreadCustomer(p connectors.Person) bool {
	return r.thread.Handle != 0 && r.contactOf(p) == r.thread.Contact
}

// isCompanyThread reports whether the thread's customer belongs to the company, as after a colleague's forward.
func (r mailReader) isCompanyThread() bool {
	contact, _ := r.state.Contacts.Get(r.thread.Contact)
	return slices.ContainsFunc(contact.Addresses, func(address string) bool {
		return !r.isOutsider(connectors.Person{Email: strings.ToLower(address)})
	})
}

func findPerson(people []connectors.Person, matches func(connectors.Person) bool) (connectors.Person, bool) {
	if at := slices.IndexFunc(people, matches); at >= 0 {
		return people[at], true
	}
	return connectors.Person{}, false
}

func (r mailReader) interpret() connectors.Event {
	e, envelope := r.event, r.envelope
	outsider, hasOutsideAuthor := findPerson(envelope.Authors, r.isOutsider)
	isAgentsReply := r.agents[envelope.From.Email] && r.isProvenReply(envelope.From)
	switch {
	case e.Kind == connectors.AgentReply && envelope.From.Email == "": // a bounce
		return r.ingester.withThreadBranch(r.connector, e)
	case r.isWebsiteRequest():
		return r.asWebsiteRequest()
	case r.isSentCopyOfRequest():
		return e.SetAside(store.AsideInternal)
	case e.Kind == connectors.AgentReply:
		return r.interpretCompanyMail(envelope.From, true)
	case !hasOutsideAuthor:
		return r.interpretCompanyMail(e.Customer, false)
	case isAgentsReply && !r.isThreadCustomer(outsider): // Reply-To is another address of the agent
		return r.interpretCompanyMail(envelope.From, r.own[envelope.From.Email])
	}
	e.Customer = outsider
	e = r.weighMarks(e)
	if r.isCompanyThread() && !e.Automatic {
		e.Branch = outsider.Email // otherwise all answers to a colleague's mailing would share one conversation
		return e
	}
	return r.ingester.withThreadBranch(r.connector, e)
}

// interpretCompanyMail interprets an email by author, who belongs to the company. isTrusted means that
// it is in a sent folder or from an address in own.
func (r mailReader) interpretCompanyMail(author connectors.Person, isTrusted bool) connectors.Event {
	envelope := r.envelope
	namesMailbox := envelope.IsToMailbox() || envelope.IsCopiedToMailbox
	isToOthers := !namesMailbox && len(envelope.To) > 0
	isSentCopy := envelope.IsInSentFolder || r.own[author.Email] && isToOthers
	reply, isAddressed := r.asReply(author, isSentCopy)
	if !isTrusted {
		reply.Agent = connectors.Person{}
	}
	row, isKnown := r.ingester.findAnsweredConversation(r.state, r.connector, reply)
	isOwnRequest := isKnown && row.Contact == r.contactOf(author) && !r.isMailboxAnswering(author, isSentCopy)
	isOutgoing := isTrusted && (isSentCopy || !envelope.IsToMailbox())
	isReply := isOutgoing && isAddressed || r.isProvenReply(author)
	switch {
	case r.isCopiedByAgent(author) && (!r.isProvenReply(author) || r.bringsFirstAnswer(row)):
		return r.interpretAgentCopy(author, reply)
	case isReply && !isOwnRequest:
		reply.Automatic = reply.Automatic || isKnown && r.isWebsiteConfirmation(row)
		return reply
	case isSentCopy:
		return r.event.SetAside(store.AsideInternal)
	}

	request := r.asOwnRequest(author)
	isInOthersThread := r.thread.Handle != 0 && !r.isThreadCustomer(author)
	switch {
	case isAddressed && !envelope.IsToMailbox() && !r.isThreadCustomer(author):
		return r.listAgentMail(author, reply.Customer)
	case isInOthersThread && !request.Automatic && r.isToMailboxAlone():
		return r.asThreadCustomersRequest()
	case isInOthersThread && !request.Automatic:
		return request.SetAside(store.AsideAgentMail)
	case request.Automatic && !isInOthersThread && r.isGeneratedRequest(author):
		return admitGenerated(request)
	case r.own[author.Email] && r.thread.Handle == 0:
		request.Traits |= store.TraitGenerated // an automatic message would come back as a request
	}
	return request
}

// asOwnRequest returns the email as a request of its author, who belongs to the company.
func (r mailReader) asOwnRequest(author connectors.Person) connectors.Event {
	request := r.asRequestOf(author)
	request.Traits |= store.TraitOwnThread
	request.Automatic, request.Reason = r.envelope.Automation != "", r.envelope.Automation
	return request
}

func (r mailReader) asRequestOf(customer connectors.Person) connectors.Event {
	request := r.event.As(connectors.Message)
	request.Customer, request.Agent, request.Inbox = customer, connectors.Person{}, r.envelope.Mailbox
	return request
}

// isProvenReply reports whether the email continues the thread of a customer whom To names.
func (r mailReader) isProvenReply(author connectors.Person) bool {
	reply, isAddressed := r.asReply(author, false)
	row, isLinked := linkedConversation(r.state, r.connector, reply)
	return isAddressed && isLinked && row.Contact == r.contactOf(reply.Customer)
}

// isMailboxAnswering reports whether agents write as the shared address. That address is also the customer of what a website sends from it.
func (r mailReader) isMailboxAnswering(author connectors.Person, isSentCopy bool) bool {
	return isSentCopy && !r.agents[author.Email]
}

// asReply returns the email as a reply, and whether it is addressed to someone who can be a customer.
func (r mailReader) asReply(author connectors.Person, isSentCopy bool) (reply connectors.Event, isAddressed bool) {
	reply = r.event.As(connectors.AgentReply)
	reply.Reason = ""
	customer, isToThreadCustomer := findPerson(r.envelope.To, func(p connectors.Person) bool {
		isSharedAddress := r.own[p.Email] && !r.agents[p.Email]
		return p.Email != author.Email && !isSharedAddress && r.isThreadCustomer(p)
	})
	outsider, isToOutsider := findPerson(r.envelope.Others, r.isOutsider)
	if !isToOutsider && isSentCopy && !r.envelope.IsToMailbox() && r.isOutsider(r.event.Customer) {
		outsider, isToOutsider = r.event.Customer, true // in Cc
	}
	reply.Customer = cmp.Or(customer, outsider)
	if !r.isCompanyThread() {
		return r.ingester.withThreadBranch(r.connector, reply), isToThreadCustomer || isToOutsider
	}
	if _, hasOwn := r.state.Conversations.NewestUnclosed(r.contactOf(outsider), r.connector.Inbox); isToOutsider && hasOwn {
		reply.Customer, reply.Branch = outsider, outsider.Email
		return reply, true
	}
	reply.Traits |= store.TraitOwnThread // an answer to the customer whom a colleague has forwarded answers that request
	return reply, isToThreadCustomer || isToOutsider
}
