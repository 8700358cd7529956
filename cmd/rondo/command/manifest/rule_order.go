package manifest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// The files' order is that of the stated places, and then that of the text, so a tool that sorts keys changes nothing. A rule
// without a place follows the rule above it. A plan reaches this order by rewriting the places that the files state.
// Unless it is exact, it moves no existing rule without a place, because a partial file may list those in any order.
//
// Invariant: an unlisted rule keeps its position among the existing rules. Its place only rises, to make room.

// An orderedRule is a rule of the files, of the cluster, or of both.
type orderedRule struct {
	id      string
	doc     cli.Doc // nil if it is unlisted
	stated  int     // the place in the files, or 0
	sortKey int     // stated, or else that of the rule above
	current int     // the place in the cluster; 0 if it is new
	rank    int     // the position in the cluster
	place   int     // the place after the plan
}

func placeOf(rule cli.Doc) int { return toInt(rule["place"]) }

// toInt returns the value of a number in a document, or 0.
func toInt(value any) int {
	number, _ := strconv.Atoi(cli.FormatValue(value))
	return number
}

// planRuleOrder returns the unlisted rules that need another place.
func (p *Plan) planRuleOrder(ctx context.Context, c *client.Client) ([]Resource, error) {
	var listed, existing []*orderedRule
	sortKey := 0
	for _, resource := range p.resources {
		if resource.Kind == catalog.Rule {
			sortKey = cmp.Or(placeOf(resource.Doc), sortKey)
			listed = append(listed, &orderedRule{id: resource.ID, doc: resource.Doc, stated: placeOf(resource.Doc), sortKey: sortKey})
		}
	}
	if len(listed) == 0 {
		return nil, nil
	}
	views, err := ListAll(ctx, c, catalog.Rule)
	if err != nil {
		return nil, err
	}
	for rank, view := range views {
		rule := &orderedRule{id: cli.FormatValue(view["id"])}
		if at := slices.IndexFunc(listed, func(other *orderedRule) bool { return other.id == rule.id }); at >= 0 {
			rule = listed[at]
		}
		rule.current, rule.rank = placeOf(view), rank
		if rule.doc != nil || !p.mode.Prune || !p.mode.isExact {
			existing = append(existing, rule)
		}
	}
	wanted := slices.SortedStableFunc(slices.Values(listed), func(a, b *orderedRule) int { return cmp.Compare(a.sortKey, b.sortKey) })
	if p.mode.isExact {
		p.noteContradictingPlace(listed)
		return p.assignPlaces(mergeRuleOrders(existing, wanted)), nil
	}
	if haveDistinctPlaces(wanted) {
		return nil, nil
	}
	order := keepUnplacedRules(existing, wanted)
	if !slices.Equal(order, wanted) {
		for _, rule := range wanted {
			p.wantedOrder = append(p.wantedOrder, rule.id)
		}
	}
	return p.assignPlaces(mergeRuleOrders(existing, order)), nil
}

// noteContradictingPlace names the first rule whose place overrides its position in the text.
func (p *Plan) noteContradictingPlace(listed []*orderedRule) {
	for i, rule := range listed[1:] {
		if above := listed[i]; rule.sortKey < above.sortKey {
			p.remarks.addForResource("rule "+rule.id, "",
				"runs before "+above.id+", which is written above it, because place decides; to reorder rules, change or remove their places")
			return
		}
	}
}

// haveDistinctPlaces reports whether the stated places alone put the sorted rules in order.
func haveDistinctPlaces(rules []*orderedRule) bool {
	previous := 0
	for _, rule := range rules {
		if rule.stated <= previous {
			return false
		}
		previous = rule.stated
	}
	return true
}

// keepUnplacedRules returns wanted, except that the existing rules without a place keep their positions.
func keepUnplacedRules(existing, wanted []*orderedRule) []*orderedRule {
	order := slices.DeleteFunc(slices.Clone(existing), func(rule *orderedRule) bool { return rule.doc == nil })
	placed := slices.DeleteFunc(slices.Clone(wanted), func(rule *orderedRule) bool { return rule.current == 0 || rule.stated == 0 })
	for i, rule := range order {
		if rule.stated != 0 {
			order[i], placed = placed[0], placed[1:]
		}
	}
	successor := len(order)
	for _, rule := range slices.Backward(wanted) {
		if rule.current == 0 {
			order = slices.Insert(order, successor, rule)
		}
		successor = slices.Index(order, rule)
	}
	return order
}

// mergeRuleOrders fills the positions of the listed rules from wanted, and gives each rule the place that it would prefer. A new
// rule goes directly above its successor, unless it states an earlier place.
func mergeRuleOrders(existing, wanted []*orderedRule) (order []*orderedRule) {
	takeWanted := func(place int) {
		wanted[0].place = cmp.Or(wanted[0].stated, place)
		order, wanted = append(order, wanted[0]), wanted[1:]
	}
	for _, holder := range existing {
		for len(wanted) > 0 && wanted[0].current == 0 {
			if holder.doc == nil && cmp.Or(wanted[0].stated, math.MaxInt) >= holder.current {
				break
			}
			takeWanted(0)
		}
		if holder.doc != nil {
			takeWanted(holder.current)
			continue
		}
		holder.place = holder.current
		order = append(order, holder)
	}
	for len(wanted) > 0 {
		takeWanted(0)
	}
	return order
}

// assignPlaces changes the preferred places as far as the order requires. Equal places are decided by age, which the API does
// not show, so only the ties that exist can stay.
func (p *Plan) assignPlaces(order []*orderedRule) (unlisted []Resource) {
	previous := &orderedRule{}
	for i, rule := range order {
		toUnlisted := slices.IndexFunc(order[i:], func(later *orderedRule) bool { return later.doc == nil })
		if toUnlisted > 0 && rule.place != rule.current {
			rule.place = min(rule.place, order[i+toUnlisted].current-toUnlisted)
		}
		isTied := previous.current == rule.current && previous.rank < rule.rank
		isCreatedTied := previous.current == 0 && rule.current == 0 && rule.stated != 0 && rule.stated == previous.stated
		switch {
		case isTied && previous.place == rule.current && rule.place <= rule.current:
			rule.place = rule.current
		case isCreatedTied && !p.mode.isExact: // they are created in this order, so a copy of an export keeps its places
			rule.place = previous.place
		default:
			rule.place = max(rule.place, previous.place+1)
		}
		previous = rule
		resource := Resource{Kind: catalog.Rule, ID: rule.id, Doc: rule.doc, Where: "the order of the rules", UpdateOnly: true}
		if rule.doc == nil {
			resource.Doc = cli.Doc{}
		}
		if rule.doc == nil && rule.place != rule.current {
			unlisted = append(unlisted, resource)
		}
		resource.Doc["place"] = json.Number(strconv.Itoa(rule.place))
		if rule.stated != 0 && rule.stated != rule.place {
			p.remarks.addForResource(resource.label(), "", fmt.Sprintf("has place %d instead of %d, to keep the order", rule.place, rule.stated))
		}
	}
	return unlisted
}
