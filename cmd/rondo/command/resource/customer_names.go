package resource

import (
	"cmp"
	"context"
	"net/url"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Limits of the contact name cache.
const (
	customersAsked = 20          // lookups per refresh; other contacts show their ids until the next one
	customersKnown = 1000        // the cache is cleared above this size
	customersFresh = time.Minute // a contact may be renamed, merged or erased
)

// customers caches the display names of contacts, because conversations refer to contacts only
// by id. It is not safe for concurrent use.
type customers struct {
	client *client.Client
	since  time.Time
	names  map[string]string // by contact id
}

// name sets the "customer" field of each conversation to its contact's name, address or id,
// whichever is available first.
func (c *customers) name(ctx context.Context, conversations ...[]cli.Doc) {
	if c.names == nil || len(c.names) > customersKnown || time.Since(c.since) > customersFresh {
		c.names, c.since = map[string]string{}, time.Now()
	}
	asked := 0
	for _, docs := range conversations {
		for _, d := range docs {
			id, _ := d["contact"].(string)
			name, known := c.names[id]
			if !known && id != "" && asked < customersAsked && ctx.Err() == nil {
				asked++
				name = c.ask(ctx, id)
				c.names[id] = name
			}
			d["customer"] = cmp.Or(name, id)
		}
	}
}

// ask fetches a contact's display name. It returns "" if the contact cannot be read.
func (c *customers) ask(ctx context.Context, id string) string {
	contact, err := getDoc(ctx, c.client, "/v1/contacts/"+url.PathEscape(id))
	if err != nil {
		return ""
	}
	name, _ := contact["name"].(string)
	address, _ := cli.Get(contact, "/addresses/0")
	first, _ := address.(string)
	return cmp.Or(name, first)
}
