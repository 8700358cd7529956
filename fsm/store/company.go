package store

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/domains"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// OwnAddresses returns the company's email addresses that a connector's settings name, the mailbox's first.
func OwnAddresses(setting func(name string) string) []string {
	list := setting("mailbox") + "," + setting("username") + "," + setting("own")
	addresses := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
	return slices.DeleteFunc(addresses, func(address string) bool { return !strings.Contains(address, "@") })
}

// tenantDomains give each of their customers a subdomain, but are not in the Public Suffix List.
var tenantDomains = []string{"onmicrosoft.com", "googlegroups.com", "zendesk.com", "freshdesk.com"}

// CompanyDomainOf returns the domain that an email address, or the id of a mailing list, shares with the rest of its
// company. It returns "" for a public mail provider.
func (s *State) CompanyDomainOf(address string) string {
	host := unicode17.ToLower(address[strings.LastIndexByte(address, '@')+1:])
	domain := domains.CompanyDomain(host, s.FeatureLevel)
	if !slices.Contains(tenantDomains, domain) {
		return domain
	}
	if host == domain {
		return ""
	}
	return host
}

// IsCompanyAddress reports whether an email address is one of own or an agent's, or is in the company domain of one of those.
func (s *State) IsCompanyAddress(address string, own []string) bool {
	domain := s.CompanyDomainOf(address)
	matches := func(known string) bool {
		mayShareDomain := domain != "" && len(known) > len(domain) && unicode17.EqualFold(known[len(known)-len(domain):], domain)
		return unicode17.EqualFold(known, address) || mayShareDomain && s.CompanyDomainOf(known) == domain
	}
	for agent := range s.Agents.AscendByID("") {
		if agent.Email != "" && matches(agent.Email) {
			return true
		}
	}
	return slices.ContainsFunc(own, matches)
}

// IsCompanyContact reports whether one of a contact's addresses belongs to the company, according to any connector.
func (s *State) IsCompanyContact(contact Contact) bool {
	var own []string
	for connector := range s.Connectors.Active() {
		if ChannelOfNotifierKind(connector.Kind) == 0 { // a relay's user name is often in the relay's domain
			own = append(own, OwnAddresses(connector.Setting)...)
		}
	}
	return slices.ContainsFunc(contact.Addresses, func(address string) bool {
		return strings.Contains(address, "@") && s.IsCompanyAddress(address, own)
	})
}
