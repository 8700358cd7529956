package connectors

import (
	"maps"

	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
)

// A Source is what made a customer write.
type Source struct {
	Kind        string // such as ad or post
	Ad          string
	LandingPage string
	Automatic   bool // an automatic message began the conversation
}

// AddTo returns attributes, which may be nil, with those that expose the source to rules.
func (s Source) AddTo(attributes map[string]string) map[string]string {
	if s == (Source{}) {
		return attributes
	}
	all := map[string]string{}
	maps.Copy(all, attributes)
	for name, value := range map[string]string{
		store.SourceAttribute: s.Kind, store.AdAttribute: s.Ad, store.LandingPageAttribute: s.LandingPage,
	} {
		if value, _ := customertext.Clean(value, customertext.SingleLine, store.MaxAttributeRunes); value != "" {
			all[name] = value
		}
	}
	if s.Automatic {
		all[store.AutomaticReplyAttribute] = "true"
	}
	return all
}
