package fsm

import (
	"fmt"
	"reflect"
	"runtime"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestStateStopsGrowing runs a team of 20 for five years. It gets 50 new customers a day, and replaces an
// agent every two months.
func TestStateStopsGrowing(t *testing.T) {
	tier.Require(t, tier.All)
	const agents, customersPerDay, daysPerHire = 20, 50, 61
	emptyHeap := heapAfterCollection()
	h := newHarness(t)
	h.setUpTeam(agents, store.RotationSettings{})
	for i := range agents {
		h.mustApply(setAvailable(i))
	}
	h.mustApply(PutRetention{90, ArchiveNone}, PutHistoryRetention{30}, PutInactiveRetention{30, 365})
	var years []map[string]int
	for day := 1; day <= 5*365; day++ {
		newest := agents - 1 + day/daysPerHire
		if day%daysPerHire == 0 {
			h.mustApply(putAgent(newest), setAvailable(newest), PutMember{Team: "t", Agent: agentID(newest)})
			h.mustApply(DeleteAgent{ID: agentID(newest - agents)})
		}
		var commands []Command
		for i := range customersPerDay {
			commands = append(commands, customerCommands(day, i, agentID(newest))...)
		}
		h.mustApplyAll(commands)
		h.passDays(1)
		if day%365 == 0 {
			sizes := rowsPerTable(h.state)
			sizes["heap bytes"] = heapAfterCollection() - emptyHeap
			sizes["snapshot bytes"] = len(snapshotBytes(t, h.state))
			years = append(years, sizes)
		}
	}
	const fewRows = 20 // small tables vary with the time since the last hire
	for name, fifth := range years[4] {
		if second := years[1][name]; fifth > second+max(second/20, fewRows) {
			t.Errorf("%s: %d after two years, %d after five", name, second, fifth)
		}
	}
	t.Logf("year two: %v\nyear five: %v", years[1], years[4])
}

// customerCommands returns what happens to the i-th customer of a day.
func customerCommands(day, i int, agent store.AgentID) []Command {
	name := func(day, i int) string { return fmt.Sprintf("k%04d-%02d", day, i) }
	id := name(day, i)
	contact, message := store.ContactID(id), messageFromCustomer(id, "example.com", id)
	served := []Command{message, CloseConversation{message.MintedID}}
	switch i % 10 {
	case 0:
		return []Command{message} // nobody closes it
	case 1:
		return []Command{formFrom(id, id)}
	case 2:
		return append(served, PutContactOwner{Contact: contact, Agent: agent}, FollowContact{contact, agent})
	case 3:
		return append(served, MergeContacts{Contact: store.ContactID(name(day, i-1)), From: contact})
	case 4:
		return append(served, EraseContact{contact})
	case 5:
		return append(served, messageFromCustomer(name(max(day-100, 0), i), "example.com", id+"-again"))
	default:
		return append(served, PutContactTag{contact, "customer"})
	}
}

// rowsPerTable counts the rows of all tables except configuration.
func rowsPerTable(s *store.State) map[string]int {
	rows := map[string]int{}
	for field, value := range reflect.ValueOf(s).Elem().Fields() {
		if !field.IsExported() { // every table is exported
			continue
		}
		if table, ok := value.Addr().Interface().(interface{ Len() int }); ok && field.Tag.Get("bound") != "configuration" && table.Len() > 0 {
			rows[field.Name] = table.Len()
		}
	}
	return rows
}

func heapAfterCollection() int {
	runtime.GC()
	runtime.GC() // pools take two
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}
