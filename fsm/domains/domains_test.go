package domains

import (
	"slices"
	"testing"
)

func TestCompany(t *testing.T) {
	for domain, want := range map[string]string{
		"acme.com": "acme.com", "eu.mail.acme.com": "acme.com", "acme.example": "acme.example", "münchen.de": "münchen.de",
		"acme.co.uk": "acme.co.uk", "mail.acme.co.uk": "acme.co.uk", "co.uk": "", "localhost": "",
		"acme.onmicrosoft.com": "acme.onmicrosoft.com", "a.b.ck": "a.b.ck", "b.ck": "", "mail.www.ck": "www.ck",
		"gmail.com": "", "yahoo.co.uk": "", "mail.yahoo.com": "", "privaterelay.appleid.com": "", "notgmail.example": "notgmail.example",
	} {
		if got := CompanyDomain(domain, FirstLevel); got != want {
			t.Errorf("the company of %s is %q, want %q", domain, got, want)
		}
	}
}

func TestEveryEntryIsFound(t *testing.T) {
	for _, list := range []List{FreeMail, Suffixes} {
		names := slices.Collect(list.NamesAt(FirstLevel))
		if len(names) < 5000 || !slices.IsSorted(names) {
			t.Fatalf("the list has %d names, or is not sorted", len(names))
		}
		for _, name := range names {
			if !list.Has(name, FirstLevel) || list.Has(name+"~", FirstLevel) || list.Has(name, FirstLevel-1) {
				t.Fatalf("wrong result for %s", name)
			}
		}
	}
}
