package ingest

import (
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// The company's own email can bring a customer's request: a website sends it for a visitor, and an agent hands a customer
// over by forwarding their email or by answering it with the mailbox in Cc. An email that starts a thread hands nobody over,
// because the customer has asked nothing.

// confirmationSeconds is how close to a website's request a sent email is its confirmation to the visitor.
const confirmationSeconds = 10

// namesVisitor reports whether the email starts a thread for the outsider in Reply-To. An email to customers that has
// a colleague or an alias there does not.
func (r mailReader) namesVisitor() bool {
	envelope := r.envelope
	if envelope.IsFollowUp || !r.isOutsider(envelope.ReplyTo) {
		return false
	}
	return envelope.IsToMailbox() || !r.isInCompany(envelope.ReplyTo) || !r.isToStranger()
}

// isToStranger reports whether To has anybody besides the company and the address in Reply-To.
func (r mailReader) isToStranger() bool {
	return slices.ContainsFunc(r.envelope.Others, func(p connectors.Person) bool {
		return p.Email != r.envelope.ReplyTo.Email && !r.isInCompany(p)
	})
}

// isWebsiteRequest reports whether the mailbox has received a visitor's request from an address in own. Its recipient does
// not matter, because it can be any alias.
func (r mailReader) isWebsiteRequest() bool {
	envelope := r.envelope
	isReceived := envelope.IsInInboxFolder || r.event.Kind == connectors.Message
	isRewrittenByList := envelope.Origin != envelope.From || envelope.Marks.IsFromOwnList
	return isReceived && r.own[envelope.From.Email] && !isRewrittenByList && r.namesVisitor()
}

func (r mailReader) asWebsiteRequest() connectors.Event {
	envelope := r.envelope
	visitor, _ := findPerson(envelope.Authors, r.isOutsider)
	request := r.asRequestOf(visitor)
	request.Automatic, request.Reason = envelope.Automation != "", envelope.Automation
	if envelope.Automation == store.AsideGeneratedMail && !envelope.Marks.IsAbsenceRule {
		request = admitGenerated(request)
	}
	if r.state.Has(feature.WebsiteRequests) {
		request.Traits |= store.TraitWebsite
	}
	return r.inBranchOfCustomer(request)
}

// isSentCopyOfRequest reports whether a sent email is the website's. A help desk's email to a customer can have an outside
// Reply-To too, so another recipient counts only if the inbox's copy has already opened the visitor's conversation.
func (r mailReader) isSentCopyOfRequest() bool {
	return r.envelope.IsInSentFolder && r.namesVisitor() && (!r.isToStranger() || r.isThreadCustomer(r.envelope.ReplyTo))
}

// isWebsiteConfirmation reports whether a sent email, which would answer row, came with the website's request instead.
func (r mailReader) isWebsiteConfirmation(row store.Conversation) bool {
	asked := r.state.MessageHints.OfConversation(row.Handle).WebsiteAsked
	if asked == 0 || r.envelope.IsFollowUp {
		return false
	}
	sentAt := r.event.At
	if sentAt.IsZero() {
		sentAt = time.Now()
	}
	return sentAt.Sub(time.Unix(asked, 0)).Abs() <= confirmationSeconds*time.Second
}

// isColleague reports whether p is an agent, although the setting own may list them.
func (r mailReader) isColleague(p connectors.Person) bool {
	return r.agents[p.Email] && (len(r.ownList) == 0 || !strings.EqualFold(p.Email, r.ownList[0]))
}

func (r mailReader) isToMailboxAlone() bool {
	return r.envelope.IsToMailbox() && len(r.envelope.Others) == 0 && !slices.ContainsFunc(r.envelope.To, r.isColleague)
}

// asThreadCustomersRequest returns a forward as a message of the customer whose thread it continues.
func (r mailReader) asThreadCustomersRequest() connectors.Event {
	addresses := r.state.ContactOf(r.thread).Addresses
	at := slices.IndexFunc(addresses, func(address string) bool { return strings.Contains(address, "@") })
	if at < 0 {
		return r.asOwnRequest(r.envelope.From) // the contact has been erased
	}
	request := r.asHandOver(connectors.Person{Email: addresses[at]})
	if r.isCompanyThread() {
		request.Traits |= store.TraitOwnThread
	}
	return request
}

// asHandOver returns an agent's email as a customer's request. The customer has not written to the mailbox, and so gets no
// automatic message from it.
func (r mailReader) asHandOver(customer connectors.Person) connectors.Event {
	return admitGenerated(r.asRequestOf(customer))
}

// inBranchOfCustomer keeps a request out of the conversation of another customer in its thread.
func (r mailReader) inBranchOfCustomer(request connectors.Event) connectors.Event {
	if r.thread.Handle != 0 && !r.isThreadCustomer(request.Customer) {
		request.Branch = request.Customer.Email
	}
	return request
}

// isCopiedByAgent reports whether an agent has written to an outsider, with the mailbox in Cc.
func (r mailReader) isCopiedByAgent(author connectors.Person) bool {
	envelope := r.envelope
	if !r.isColleague(envelope.From) || envelope.IsInSentFolder || envelope.IsToMailbox() || envelope.Automation != "" {
		return false
	}
	isCopied := slices.ContainsFunc(envelope.Copies, func(p connectors.Person) bool { return !r.isColleague(p) })
	return isCopied && slices.ContainsFunc(envelope.Others, r.isOutsider) && !r.isThreadCustomer(author)
}

// interpretAgentCopy interprets such an email outside the outsider's thread.
func (r mailReader) interpretAgentCopy(author connectors.Person, reply connectors.Event) connectors.Event {
	if customer, found := findPerson(r.envelope.Others, r.hasOpenConversation); found {
		reply.Customer, reply.Branch = customer, ""
		reply.Traits &^= store.TraitOwnThread
		return r.inBranchOfCustomer(reply)
	}
	customer, found := findPerson(r.envelope.Others, func(p connectors.Person) bool { return !r.isInCompany(p) })
	if found && (r.startsThreadWith(r.contactOf(customer)) || slices.ContainsFunc(r.envelope.Others, r.followsEmailInBranch)) {
		reply.Customer, reply.Branch, reply.Agent = customer, "", connectors.Person{}
		if r.mayGetAnswer(author, customer) {
			reply.Agent = author
		}
		return reply
	}
	if !found || r.holdsOpenLead(author, customer) {
		return r.listAgentMail(author, customer)
	}
	return r.inBranchOfCustomer(r.asHandOver(customer))
}

// startsThreadWith decides a doubtful subject by what a wrong guess costs: a hand-over can take a customer from their owner,
// and an outbound message brings a customer without one to nobody.
func (r mailReader) startsThreadWith(customer store.ContactHandle) bool {
	contact, _ := r.state.Contacts.Get(customer)
	_, hasOwner := r.state.Agents.GetUnlessRemoved(contact.Owner)
	return r.envelope.StartsThread && (hasOwner || !r.envelope.ResemblesForward)
}

// bringsFirstAnswer reports whether the email follows one that Rondo has not seen, while nobody has row. As a reply, it would reach nobody.
func (r mailReader) bringsFirstAnswer(row store.Conversation) bool {
	isSeen := r.followsEmailInBranch(connectors.Person{}) || slices.ContainsFunc(r.envelope.Others, r.followsEmailInBranch)
	return awaitsFirstAnswer(row) && row.CurrentAssignee() == 0 && !isSeen && !r.startsThreadWith(row.Contact)
}

// followsEmailInBranch reports whether In-Reply-To names an email in p's branch of a thread. The zero Person stands for the thread itself.
func (r mailReader) followsEmailInBranch(p connectors.Person) bool {
	answered := r.event
	answered.Conversation.ID, answered.Branch = r.envelope.InReplyTo, p.Email
	_, isLinked := linkedConversation(r.state, r.connector, answered)
	return isLinked
}

func awaitsFirstAnswer(row store.Conversation) bool {
	return row.Direction == store.Outbound && row.Messages.InboundMs == 0
}

// mayGetAnswer reports whether the author may count as the writer, who gets the customer's answer ahead of their owner.
func (r mailReader) mayGetAnswer(author, customer connectors.Person) bool {
	agent, _ := r.state.Agents.ByEmail(author.Email)
	inbox, _ := r.state.Inboxes.Get(r.connector.Inbox)
	contact, _ := r.state.Contacts.Get(r.contactOf(customer))
	_, hasOwner := r.state.Agents.GetUnlessRemoved(contact.Owner)
	_, isInTeam := r.state.Members.Lookup(inbox.Team, agent.Handle)
	isMember := (isInTeam || inbox.Team == 0) && r.state.InboxAllowsAgent(inbox, agent.Handle)
	return isMember && (!hasOwner || contact.Owner == agent.Handle)
}

// hasOpenConversation counts a colleague only while they wait. An alias can have an outbound conversation that nobody ever closes.
func (r mailReader) hasOpenConversation(p connectors.Person) bool {
	row, found := r.state.Conversations.LatestInInbox(r.contactOf(p), r.connector.Inbox)
	isOpen := found && row.Status != store.StatusClosed && !r.bringsFirstAnswer(row)
	return isOpen && r.isOutsider(p) && (row.IsOwedResponse() || !r.isInCompany(p))
}

func (r mailReader) holdsOpenLead(author, customer connectors.Person) bool {
	contact := r.contactOf(customer)
	for key := range r.state.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		row := r.state.Conversations.Find(key.Handle)
		if holder, _ := r.state.Agents.Get(row.CurrentAssignee()); row.Lead && strings.EqualFold(holder.Email, author.Email) {
			return true
		}
	}
	return false
}

// listAgentMail sets aside an agent's email. Recovering it opens the recipient's conversation, unless that is a colleague.
func (r mailReader) listAgentMail(author, recipient connectors.Person) connectors.Event {
	if recipient.Email == "" || r.isInCompany(recipient) {
		return r.asOwnRequest(author).SetAside(store.AsideAgentMail)
	}
	return r.inBranchOfCustomer(r.asHandOver(recipient)).SetAside(store.AsideAgentMail)
}
