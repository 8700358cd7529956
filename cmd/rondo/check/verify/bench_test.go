//go:build unix

package verify

import (
	"bytes"
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// BenchmarkVerify decodes and verifies b.N events of a steady load on three teams of 20, and reports the
// memory that the verifier holds afterwards. It counts the CPU time of Read, because the benchmark spends
// most of its time generating the events.
func BenchmarkVerify(b *testing.B) {
	c := newTestCluster(b, store.MaxFeatureLevel)
	c.mustApply(fsm.PutContact{ID: "p", Name: "P"})
	teams := []string{"round_robin", "least_open", "weighted"}
	for _, strategy := range teams {
		var agents []store.AgentID
		for i := range 20 {
			agents = append(agents, store.AgentID(fmt.Sprint(strategy, i)))
		}
		c.createStaffedTeam(fsm.PutTeam{ID: store.TeamID(strategy), Rotation: &store.RotationSettings{Strategy: strategy},
			Capacity: &fsm.CapacitySettings{Open: new(uint32(5))}, Rate: &fsm.RateSettings{Limit: 100, WindowSeconds: 600}}, agents...)
	}
	v, opened := New(), 0
	var next store.RecordID
	var spent time.Duration
	for v.report.Events < b.N {
		for range 1000 {
			c.openConversations(uint8(opened%2), store.ConversationID(fmt.Sprint(teams[opened%3], opened)))
			if old := opened - 330; old >= 0 { // 300 slots, so there is always a queue
				c.mustApply(fsm.CloseConversation{Conversation: store.ConversationID(fmt.Sprint(teams[old%3], old))})
			}
			opened++
		}
		lines := c.eventLinesFrom(next)
		next = c.state.Records.NewestRecordID().Next()
		spent -= cpuTime(b)
		if err := Read(b.Context(), bytes.NewReader(lines), v.addExported); err != nil {
			b.Fatal(err)
		}
		spent += cpuTime(b)
	}
	if r := v.Report(true); !r.OK || r.NotCheckable > 0 {
		b.Fatal(r)
	}
	b.ReportMetric(float64(v.report.Events)/spent.Minutes(), "events/CPU-min")
	b.ReportMetric(0, "ns/op")
	held := liveHeap()
	*v = Verifier{}
	b.ReportMetric(float64(held-liveHeap())/1024, "KiB-held")
	runtime.KeepAlive(v)
	runtime.KeepAlive(c)
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the first GC only empties the pools
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
