// Package domains finds the company behind an email domain, using a list of free-mail providers and
// the Public Suffix List. For the sources and licences, see LICENSE. To refresh the lists, see
// scripts/README.md.
//
// Invariant: the result for a feature level never changes, so old log entries replay identically.
// Each entry of a list therefore records the levels at which it applies.
package domains

import (
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
)

// FirstLevel is the feature level of the first lists.
const FirstLevel = uint32(feature.DomainLists)

// A List has one entry per line, sorted by name. A name is followed by the feature levels at which
// it was alternately added and removed. Without any, it was added at FirstLevel.
type List string

// Has reports whether the list contains name at a feature level.
func (l List) Has(name string, level uint32) bool {
	for rest := string(l); rest != ""; {
		start := strings.LastIndexByte(rest[:len(rest)/2], '\n') + 1
		line, after, _ := strings.Cut(rest[start:], "\n")
		switch found, changes, _ := strings.Cut(line, " "); {
		case found == name:
			return isListedAtLevel(changes, level)
		case found < name:
			rest = after
		default:
			rest = rest[:start]
		}
	}
	return false
}

// NamesAt yields the names that the list contains at a feature level.
func (l List) NamesAt(level uint32) iter.Seq[string] {
	return func(yield func(string) bool) {
		for line := range strings.Lines(string(l)) {
			if name, changes, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "); isListedAtLevel(changes, level) && !yield(name) {
				return
			}
		}
	}
}

func isListedAtLevel(changes string, level uint32) (listed bool) {
	if changes == "" {
		return feature.DomainLists.ActiveAt(level)
	}
	for change := range strings.SplitSeq(changes, " ") {
		if at, err := strconv.ParseUint(change, 10, 32); err == nil && at <= uint64(level) {
			listed = !listed
		}
	}
	return listed
}

// Digest identifies the contents of both lists at a feature level.
func Digest(level uint32) string {
	sum := sha256.New()
	for _, list := range []List{FreeMail, Suffixes} {
		for name := range list.NamesAt(level) {
			sum.Write([]byte(name + "\n"))
		}
		sum.Write([]byte{0})
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

// Parents yields domain and then each domain above it, except the top-level domain.
func Parents(domain string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for {
			_, parent, more := strings.Cut(domain, ".")
			if !more || !yield(domain) {
				return
			}
			domain = parent
		}
	}
}

// registrableDomain returns the part of a domain that its holder registered, such as acme.co.uk for
// mail.acme.co.uk. It returns "" for a public suffix. domain must be case-folded Unicode.
func registrableDomain(domain string, level uint32) (registered string) {
	for name := range Parents(domain) {
		_, parent, _ := strings.Cut(name, ".")
		switch {
		case Suffixes.Has("!"+name, level):
			return name
		case Suffixes.Has(name, level), Suffixes.Has("*."+parent, level):
			return registered
		}
		registered = name
	}
	return registered
}

// CompanyDomain returns the registrable domain, or "" if there is none or the domain belongs to a
// free-mail provider.
func CompanyDomain(domain string, level uint32) string {
	registered := registrableDomain(domain, level)
	for name := range Parents(domain) {
		if len(name) >= len(registered) && FreeMail.Has(name, level) {
			return ""
		}
	}
	return registered
}
