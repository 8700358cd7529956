package ingest

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/domains"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// weighMarks decides whether an email with an outside author is automatic. e is the parser's result, which knows
// only the addresses in own.
func (r mailReader) weighMarks(e connectors.Event) connectors.Event {
	envelope, marks := r.envelope, r.envelope.Marks
	isContactForm := r.own[envelope.From.Email] && !e.Automatic
	switch {
	case envelope.Automation != "" && envelope.Automation != store.AsideGeneratedMail:
		return e
	case marks.IsAbsenceRule:
	case isContactForm && envelope.Automation != "":
		return admitGenerated(e)
	case !r.isGenerated():
		e.Automatic, e.Reason = false, ""
		return e
	case r.isGeneratedRequest(e.Customer):
		return admitGenerated(e)
	}
	e.Automatic, e.Reason = true, store.AsideGeneratedMail
	return e
}

// isGenerated reports whether the email has a mark that the company's own rules and lists have not added.
func (r mailReader) isGenerated() bool {
	marks := r.envelope.Marks
	switch {
	case marks.IsCalendarNotice, r.envelope.Automation != "" && r.envelope.ResemblesAutoReply:
		return true
	case marks.IsAutoSubmitted && !r.isRedirected():
		return true
	default:
		return marks.IsBulk && (!r.hasCompanyListID() || r.isInCompany(r.envelope.Origin))
	}
}

// isRedirected reports whether one of the company's Exchange rules has passed on somebody else's email, which marks it as generated.
func (r mailReader) isRedirected() bool {
	from, owners := r.envelope.From, r.envelope.Marks.RulesOwners
	isCompany := func(address string) bool { return r.isInCompany(connectors.Person{Email: address}) }
	return r.isOutsider(from) && !slices.Contains(owners, from.Email) && slices.ContainsFunc(owners, isCompany)
}

func (r mailReader) hasCompanyListID() bool {
	marks := r.envelope.Marks
	return marks.IsFromOwnList || marks.ListID != "" && r.state.IsCompanyAddress(marks.ListID, r.ownList)
}

// isGeneratedRequest reports whether a program sent the email on behalf of a customer.
func (r mailReader) isGeneratedRequest(customer connectors.Person) bool {
	envelope, marks := r.envelope, r.envelope.Marks
	if envelope.Automation != "" && envelope.Automation != store.AsideGeneratedMail || envelope.ResemblesAutoReply {
		return false
	}
	list := r.state.SetAside.OfConnector(r.connector.Handle)
	for _, p := range []connectors.Person{envelope.Origin, customer, {Email: marks.Group}} {
		if decision, found := list.DecisionOn(r.ingester.senderOf(r.state, r.connector, p)); found {
			return decision.Accepted
		}
	}
	isThroughGroup := marks.Group != "" && !isListOrNoReply(customer.Email, marks.Group)
	isGroupPost := isThroughGroup && !marks.IsAutoSubmitted && !marks.IsMassMail && !r.isInCompany(customer)
	isNewsletter := marks.IsBulk && marks.ListID != "" && !isThroughGroup && !r.hasCompanyListID()
	if envelope.IsFollowUp && !isGroupPost || isNewsletter || marks.IsCalendarNotice {
		return false
	}
	isOutsideContact := func(p connectors.Person) bool { return r.isOutsider(p) && r.contactOf(p) != 0 }
	namesOtherDomain := r.isOutsider(envelope.ReplyTo) && r.domainOf(envelope.ReplyTo) != r.domainOf(envelope.Origin)
	return isOutsideContact(envelope.Origin) || isOutsideContact(customer) || (isGroupPost || namesOtherDomain) && !r.isDiscussion()
}

var (
	noReplyAddress = regexp.MustCompile(`^[^@]*not?[-_.]?reply`)
	listCommand    = regexp.MustCompile(`[-+](request|bounces|owner|digest|help)\b[^@]*@`)
)

// isListOrNoReply reports whether an author takes no answers, or is the group itself, as users-request@ is for the digests of users@.
func isListOrNoReply(author, group string) bool {
	return author == group || listCommand.ReplaceAllString(author, "@") == group || noReplyAddress.MatchString(author)
}

// isDiscussion reports whether the email asks for answers to its list, and so none from the mailbox.
func (r mailReader) isDiscussion() bool {
	isReplyTo := func(p connectors.Person) bool { return p.Email != "" && p.Email == r.envelope.ReplyTo.Email }
	return isReplyTo(connectors.Person{Email: r.envelope.Marks.Group}) || slices.ContainsFunc(r.envelope.To, isReplyTo)
}

// domainOf returns the registered domain of an address, so that news.shop.example and help.shop.example are one sender.
func (r mailReader) domainOf(p connectors.Person) string {
	domain := p.Email[strings.LastIndexByte(p.Email, '@')+1:]
	return cmp.Or(domains.CompanyDomain(domain, r.state.FeatureLevel), domain)
}
