package manifest

import (
	"context"
	"net/http"
	"reflect"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const preferencesPath = "/preferences"

// defaultChannels are an agent's preferences for a kind of notification that they have never changed.
// The defaults of the other channels depend on the notifiers.
var defaultChannels = cli.Doc{"list": true, "stream": true, "webhook": true}

func (p *Plan) comparesPreferences(resource Resource) bool {
	_, areStated := cli.Get(resource.Doc, catalog.Notifications)
	return areStated || resource.Kind == catalog.Agent && p.mode.isExact && !p.isDryRun
}

// fetchPreferences returns an agent's notification preferences, for merging into their view.
func fetchPreferences(ctx context.Context, c *client.Client, agent Resource) (cli.Doc, error) {
	var preferences cli.Doc
	_, err := c.Do(ctx, http.MethodGet, agent.path()+preferencesPath, nil, &preferences)
	return cli.Doc{catalog.Notifications: withoutDefaultChannels(catalog.OwnPreferences(preferences))}, err
}

// withoutDefaultChannels returns the preferences that differ from the defaults, or nil. It keeps invalid values for the cluster to reject.
func withoutDefaultChannels(preferences any) any {
	object, isObject := preferences.(cli.Doc)
	if !isObject {
		return preferences
	}
	changed := cli.Doc{}
	for name, value := range object {
		if rest := withoutDefaultChannels(value); rest != nil && rest != defaultChannels[name] {
			changed[name] = rest
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return changed
}

// planAgentSettings plans the requests for an agent's preferences and first presence. view is nil for a new agent.
func (s *Step) planAgentSettings(view cli.Doc) {
	have, _ := cli.Get(view, catalog.Notifications)
	stated, isStated := cli.Get(s.resource.Doc, catalog.Notifications)
	if want := withoutDefaultChannels(stated); isStated && !reflect.DeepEqual(have, want) {
		field, _ := catalog.Agent.Field(catalog.Notifications)
		s.Fields = append(s.Fields, diffField(field, have, want)...)
		s.addFollowUp(http.MethodPut, preferencesPath, cli.Doc{"notifications": want})
	}
	if presence, _ := cli.Get(s.resource.Doc, catalog.InitialPresence); view == nil && presence == "available" {
		s.Fields = append(s.Fields, FieldChange{catalog.InitialPresence, "", "available"})
		s.addFollowUp(http.MethodPut, "/presence", cli.Doc{"status": presence})
	}
}
