package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/links"
	"github.com/rondohq/rondo/scripts/chaos/measure"
)

const (
	behindBytes   = 18 << 20
	behindMbit    = 5.0
	behindTimeout = 90 * time.Second
	fillTimeout   = 3 * time.Minute
)

// measureLaggingNode isolates the region of the last node while 18 MB are written, then reconnects it
// over a 5 Mbit/s link and measures how long the node takes to catch up.
func measureLaggingNode(ctx context.Context, m *measurement, requests *measure.RequestLog) error {
	last := m.nodes - 1
	id, region := m.testbed.ID(last), m.testbed.Regions.RegionOf(last)
	defer m.testbed.Regions.DegradeLink(region, links.LinkFault{Mbit: behindMbit})()
	connect := m.testbed.Regions.DegradeLink(region, links.LinkFault{DropInbound: true, DropOutbound: true})
	fmt.Printf("%6.1fs %s is isolated and misses %d MB\n", requests.Elapsed().Seconds(), id, behindBytes>>20)
	err := m.writeBulkData(ctx, m.testbed.URL(0), behindBytes)
	connect()
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%s reconnects at %v Mbit/s, %d MB behind", id, behindMbit, behindBytes>>20)
	return m.runPhase(requests, name, func() error { return m.awaitCatchUp(ctx, requests, last) })
}

// awaitCatchUp waits until node at has applied the index that the first node had a second earlier,
// and prints its progress.
func (m *measurement) awaitCatchUp(ctx context.Context, requests *measure.RequestLog, at int) error {
	began := time.Now()
	var goals []uint64 // the first node's index, sampled once a second
	for time.Since(began) < behindTimeout {
		var here, there struct {
			Index uint64 `json:"index"`
		}
		err := errors.Join(m.api.getJSON(ctx, m.testbed.URL(0)+"/v1/cluster", &here),
			m.api.getJSON(ctx, m.testbed.URL(at)+"/v1/cluster", &there))
		if err == nil && len(goals) > 0 && there.Index >= goals[len(goals)-1] {
			m.findings = append(m.findings, fmt.Sprintf("%s caught up after %.1f s; the transfer alone takes %.1f s",
				m.testbed.ID(at), time.Since(began).Seconds(), behindBytes*8/behindMbit/1e6))
			return nil
		}
		if err == nil { // a busy node may time out; the next round retries
			goals = append(goals, here.Index)
		}
		if err == nil && len(goals)%10 == 0 {
			fmt.Printf("%6.1fs  %s has applied %d of %d entries\n", requests.Elapsed().Seconds(), m.testbed.ID(at), there.Index, here.Index)
		}
		if err := sleep.For(ctx, time.Second); err != nil {
			return err
		}
	}
	m.findings = append(m.findings, fmt.Sprintf("%s did NOT catch up within %s", m.testbed.ID(at), behindTimeout))
	return nil
}

// writeBulkData writes the given number of bytes as conversations with long attributes.
func (m *measurement) writeBulkData(ctx context.Context, server string, bytes int) error {
	const attributes, letters, writers = 32, 500, 32
	const each = attributes * letters
	ctx, cancel := context.WithTimeout(ctx, fillTimeout)
	defer cancel()
	var work sync.WaitGroup
	errs := make([]error, writers)
	for w := range writers {
		random := rand.New(rand.NewPCG(1, uint64(w)))
		work.Go(func() {
			for n := w; n < bytes/each && errs[w] == nil; n += writers {
				notes := map[string]string{}
				for a := range attributes {
					notes[fmt.Sprintf("note%d", a)] = randomText(random, letters)
				}
				// The request has no id, so a retry may create a duplicate. That is harmless
				// here.
				errs[w] = m.api.sendWithRetries(ctx, http.MethodPost, server+"/v1/conversations", map[string]any{
					"inbox": measure.Inbox, "direction": "inbound",
					"from": map[string]string{"address": fmt.Sprintf("+1666%07d", n)}, "attributes": notes})
			}
		})
	}
	work.Wait()
	return errors.Join(errs...)
}

// randomText returns random text, which compresses poorly.
func randomText(random *rand.Rand, letters int) string {
	text := make([]byte, letters)
	for i := range text {
		text[i] = byte('!' + random.IntN('~'-'!'))
	}
	return string(text)
}
