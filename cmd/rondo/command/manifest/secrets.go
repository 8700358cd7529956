package manifest

import (
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
)

// A manifest contains the source of a secret, never the secret. The source is read only if the
// cluster lacks the secret: stored secrets cannot be read back for comparison, and this lets a
// file be applied again without access to them.

// secretsNote is the comment about secrets in an exported file.
const secretsNote = `Secrets are not exported. Fields that end in _from tell apply where to read a secret that
the cluster does not have yet: env:VARIABLE or a file path.`

// secretSources returns the secret sources in doc, by JSON pointer.
func secretSources(doc cli.Doc) map[string]any {
	sources := map[string]any{}
	for _, at := range []string{catalog.WebhookSecret, catalog.WebhookHeaderValue, catalog.WebhookURLSecret, catalog.CalendarURL} {
		if source, present := cli.Get(doc, at); present && source != nil {
			sources[at] = source
		}
	}
	for _, at := range []string{catalog.ConnectorSecrets, catalog.WebhookSecretHeaders} {
		several, _ := cli.Get(doc, at)
		named, _ := several.(cli.Doc)
		for name, source := range named {
			sources[at+"/"+name] = source
		}
	}
	return sources
}

// withSecretSources adds an environment variable source to a connector, webhook or calendar for each
// secret that it has.
func withSecretSources(n *catalog.Resource, view cli.Doc) cli.Doc {
	id := cli.FormatValue(view["id"])
	switch n {
	case catalog.Connector:
		from := cli.Doc{}
		set, _ := view["secrets_set"].([]any)
		for _, one := range set {
			name, _ := cli.Get(one, "/name")
			from[cli.FormatValue(name)] = "env:" + envVarName("connector", id, cli.FormatValue(name))
		}
		return catalog.Merge(view, cli.Doc{catalog.ConnectorSecrets: from})
	case catalog.Calendar:
		return catalog.Merge(view, cli.Doc{catalog.CalendarURL: "env:" + envVarName("calendar", id, "url")})
	case catalog.Webhook:
		if view["header_name"] != nil {
			view = catalog.Merge(view, cli.Doc{catalog.WebhookHeaderValue: "env:" + envVarName("webhook", id, "header")})
		}
		if strings.Contains(cli.FormatValue(view["url"]), store.URLSecretPlaceholder) {
			view = catalog.Merge(view, cli.Doc{catalog.WebhookURLSecret: "env:" + envVarName("webhook", id, "url")})
		}
		headers, _ := view["secret_headers"].([]any)
		for _, header := range headers {
			name := cli.FormatValue(header)
			view = catalog.Merge(view, cli.Doc{catalog.WebhookSecretHeaders + "/" + name: "env:" + envVarName("webhook", id, "header", name)})
		}
		return catalog.Merge(view, cli.Doc{catalog.WebhookSecret: "env:" + envVarName("webhook", id, "secret")})
	}
	return view
}

// envVarName builds an environment variable name.
func envVarName(words ...string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToUpper(strings.Join(words, "_")))
}

// addMissingSecrets adds the secrets that the cluster lacks to a step. view is the existing resource,
// or nil.
func (p *Plan) addMissingSecrets(s *Step, view cli.Doc) {
	has := secretSources(withSecretSources(s.resource.Kind, view))
	for _, change := range s.Fields { // the cluster keeps a credential only for the same URL and header
		switch change.Pointer {
		case "/url":
			maps.DeleteFunc(has, func(at string, _ any) bool { return at != catalog.WebhookSecret })
		case "/header_name":
			delete(has, catalog.WebhookHeaderValue)
		}
	}
	sources := secretSources(s.resource.Doc)
	for _, at := range catalog.SortedFieldNames(sources) {
		if _, stored := has[at]; stored && view != nil {
			continue
		}
		source, _ := sources[at].(string)
		value, err := cli.ReadSecret(source)
		if err != nil {
			p.addFieldError(s.resource, at, err.Error())
			continue
		}
		cli.Set(s.body, strings.Replace(at, "_from", "", 1), value)
		s.Fields = append(s.Fields, FieldChange{at, "-", source})
	}
	if view != nil || len(sources) > 0 {
		return
	}
	switch s.resource.Kind {
	case catalog.Connector:
		p.Notes = append(p.Notes, "connector "+s.ID+" has no secret yet: rondo connector test "+s.ID+" shows what is missing")
	case catalog.Webhook:
		p.Notes = append(p.Notes, "webhook "+s.ID+" uses a generated signing secret: rondo webhook rotate "+s.ID+" shows a new one")
	}
}

// addSecretsNote adds secretsNote above the first section that has a secret source.
func addSecretsNote(root *yaml.Node) {
	for i := 0; i+1 < len(root.Content); i += 2 {
		for _, resource := range root.Content[i+1].Content {
			for _, field := range resource.Content {
				if slices.Contains([]string{catalog.ConnectorSecrets, catalog.WebhookSecret, catalog.CalendarURL}, "/"+field.Value) {
					root.Content[i].HeadComment = secretsNote
					return
				}
			}
		}
	}
}
