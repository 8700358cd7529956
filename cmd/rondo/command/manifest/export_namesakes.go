package manifest

import (
	"cmp"
	"context"
	"math"
	"net/url"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/httpapi/client"
)

// sortNamesakesByCreation reorders agents who have the same name, and leaves the others in place. Namesakes take turns
// in the order of their creation, so a copy must create them in that order.
func sortNamesakesByCreation(ctx context.Context, c *client.Client, agents []cli.Doc) error {
	indexesByName := map[string][]int{}
	for i, agent := range agents {
		name, _ := agent["name"].(string)
		key := string(collation.Key(name))
		indexesByName[key] = append(indexesByName[key], i)
	}
	if len(indexesByName) == len(agents) {
		return nil
	}
	byName, err := listPages(ctx, c, catalog.Agent, url.Values{"sort": {"name"}}, math.MaxInt) // ties are in the order of creation
	if err != nil {
		return err
	}
	rankByID := map[any]int{}
	for rank, agent := range byName {
		rankByID[agent["id"]] = rank
	}
	for _, indexes := range indexesByName {
		var namesakes []cli.Doc
		for _, index := range indexes {
			namesakes = append(namesakes, agents[index])
		}
		slices.SortStableFunc(namesakes, func(a, b cli.Doc) int { return cmp.Compare(rankByID[a["id"]], rankByID[b["id"]]) })
		for i, index := range indexes {
			agents[index] = namesakes[i]
		}
	}
	return nil
}
