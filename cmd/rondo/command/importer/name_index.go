package importer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/httpapi/client"
)

// A nameIndex resolves names to ids, and holds the settings that decide how a row is read.
type nameIndex struct {
	client *client.Client

	agents, inboxes, teams idsByName         // inboxes and teams are nil until they are needed
	byEmail                map[string]string // agent ids by addressKey
	agentsByID             map[string]person
	teamsByID              map[string]cli.Doc
	abilities              map[string]map[string]bool // the values of "language" and "region" that agents have

	companyField string // the contact field that accounts read
	phoneRegion  string
	phoneRules   map[string]address.Normalizer // by inbox
}

// idsByName holds ids by id, email address and name, in the form of nameKey, and by looseNameKey.
type idsByName map[string][]string

func fetchNameIndex(ctx context.Context, c *client.Client) (*nameIndex, error) {
	settings := struct {
		Field       string
		PhoneRegion string `json:"phone_region"`
	}{Field: "company"}
	for _, path := range []string{"/v1/account-settings", "/v1/numbering"} {
		if _, err := c.Do(ctx, http.MethodGet, path, nil, &settings); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
	}
	r := &nameIndex{
		client:       c,
		byEmail:      map[string]string{},
		agentsByID:   map[string]person{},
		abilities:    map[string]map[string]bool{"language": {}, "region": {}},
		companyField: settings.Field,
		phoneRegion:  settings.PhoneRegion,
		phoneRules:   map[string]address.Normalizer{},
	}
	var err error
	r.agents, err = r.fetchNames(ctx, catalog.Agent, r.addAgent)
	return r, err
}

// fetchNames indexes all resources of a kind, and passes each to visit.
func (r *nameIndex) fetchNames(ctx context.Context, kind *catalog.Resource, visit func(cli.Doc)) (idsByName, error) {
	all, err := manifest.ListAll(ctx, r.client, kind)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", kind.Plural, err)
	}
	names := idsByName{}
	for _, doc := range all {
		id, name := textAt(doc, "/id"), textAt(doc, "/name")
		for _, key := range []string{nameKey(id), nameKey(textAt(doc, "/email")), nameKey(name), looseNameKey(name)} {
			if key != "" && !slices.Contains(names[key], id) {
				names[key] = append(names[key], id)
			}
		}
		visit(doc)
	}
	return names, nil
}

func (r *nameIndex) addAgent(doc cli.Doc) {
	id := textAt(doc, "/id")
	r.agentsByID[id] = person{Role: textAt(doc, "/role")}
	r.addEmail(id, textAt(doc, "/email"))
	for kind, known := range r.abilities {
		values, _ := doc[kind+"s"].([]any)
		for _, value := range values {
			known[cli.FormatValue(value)] = true
		}
	}
}

func (r *nameIndex) addEmail(id, email string) {
	if key := addressKey(email); key != "" {
		r.byEmail[key] = cmp.Or(r.byEmail[key], id)
		r.agentsByID[id] = person{Role: r.agentsByID[id].Role, Email: email}
	}
}

func textAt(doc cli.Doc, pointer string) string {
	value, _ := cli.Get(doc, pointer)
	text, _ := value.(string)
	return text
}

// looseNameKey also ignores accents and punctuation, and reads "Lee, Ann" as "Ann Lee". Its leading space keeps it
// apart from every nameKey.
func looseNameKey(name string) string {
	words := person{Name: name}.nameWords()
	if len(words) == 0 {
		return ""
	}
	return " " + strings.Join(words, " ")
}

// nameKey returns the form in which names are compared: without case, invisible characters and
// differences in whitespace or Unicode composition.
func nameKey(name string) string {
	return norm.NFC.String(strings.ToLower(collapseWhitespace(strings.Map(func(r rune) rune {
		if isFormattingRune(r) {
			return -1
		}
		return r
	}, name))))
}

// noOwnerPattern matches what exports write instead of an empty assignee or owner, and HubSpot's mark on
// an owner who has left.
var noOwnerPattern = regexp.MustCompile(`^(?i:unassigned|not assigned|no (owner|one|agent)|nobody|nicht zugewiesen|.*\(deactivated user\))$`)

// resolveAgent returns the id of the agent with the given id, email address or name, or "" if name
// stands for nobody.
func (r *nameIndex) resolveAgent(column, name string) (string, error) {
	if len(r.agents[nameKey(name)]) == 0 && (name == "" || noOwnerPattern.MatchString(name) || customertext.IsWordForNothing(name)) {
		return "", nil
	}
	return resolveUniqueName(r.agents, column, "agent", name)
}

func (r *nameIndex) resolveInbox(column, name string) (string, error) {
	return resolveUniqueName(r.inboxes, column, "inbox", name)
}

func resolveUniqueName(names idsByName, column, kind, name string) (string, error) {
	ids := names[nameKey(name)]
	if len(ids) == 0 {
		ids = names[looseNameKey(name)]
	}
	for _, id := range ids {
		if id == name {
			return id, nil
		}
	}
	switch len(ids) {
	case 0:
		return "", newInputError("unknown_"+kind, name,
			"%s is %q, but no such %s exists: see rondo %s list", column, name, kind, kind)
	case 1:
		return ids[0], nil
	default:
		return "", newInputError("ambiguous_name", name,
			"%s is %q, which matches %s: use the id", column, name, strings.Join(ids, " or "))
	}
}
