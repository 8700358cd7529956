package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// benchSigning compares a cluster that signs its history with one that does not. The two run side
// by side and take turns.
func benchSigning(ctx context.Context, arguments []string) error {
	flags := flag.NewFlagSet("signing", flag.ExitOnError)
	length := flags.Duration("round", 3*time.Second, "duration of each round")
	rounds := flags.Int("rounds", 15, "number of rounds; the median is reported")
	base := flags.Int("port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	if err := validateRounds(*rounds, *length); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := buildRondo(ctx, dir); err != nil {
		return err
	}
	var products []*signingProduct
	var all []namedProduct
	for i, name := range []string{"signed", "unsigned"} {
		c, err := startBuiltCluster(ctx, dir, *base+50*i, agents, "--data", filepath.Join(dir, name))
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		defer c.stop()
		p := &signingProduct{rondoProduct: &rondoProduct{devCluster: c, through: "leader"}, signs: i == 0}
		if p.heapBefore, err = liveHeap(ctx, c.servers); err != nil {
			return err
		}
		products, all = append(products, p), append(all, namedProduct{p, name, majority})
	}
	fmt.Printf("%s; load average: %s\n", describeMachine(), loadAverage())
	fmt.Printf("medians of %d alternating rounds of %s; Rondo / this is the signed throughput divided by that of the line\n\n", *rounds, *length)
	found, err := alternateRounds(ctx, compareOptions{roundDurations: roundDurations{*length / 6, *length}, connections: []int{64}, rounds: *rounds}, all)
	if err != nil {
		return err
	}
	if err := printResults(os.Stdout, found); err != nil {
		return err
	}
	for i, p := range products {
		heap, err := liveHeap(ctx, p.servers)
		if err != nil {
			return err
		}
		fmt.Printf("%s: %d conversations, each with %.0f bytes of live heap per node and %.1f us of CPU after its round\n", all[i].name, p.assigned,
			(heap-p.heapBefore)/float64(p.assigned), float64(p.closingCPU.Microseconds())/float64(p.assigned))
	}
	return nil
}

// A signingProduct ends each round with a checkpoint, so that the round pays for hashing all of its events.
type signingProduct struct {
	*rondoProduct
	signs bool // otherwise the round ends with a plain read, which shows the cost of measuring

	assigned   int
	heapBefore float64
	closingCPU time.Duration
}

func (p *signingProduct) runRound(ctx context.Context, n int, t roundDurations) (roundResult, error) {
	r, err := p.rondoProduct.runRound(ctx, n, t)
	if err != nil {
		return r, err
	}
	api, err := client.New(client.Options{Servers: p.targets})
	if err != nil {
		return r, err
	}
	defer api.Close()
	cpu, began := cpuTimeOf(p.serverPIDs()...), time.Now()
	if p.signs {
		_, err = api.Do(ctx, http.MethodPost, "/v1/checkpoints", struct{}{}, nil)
	} else {
		_, err = api.Do(ctx, http.MethodGet, "/v1/teams/bench", nil, nil)
	}
	// As if signing stopped all writes. In practice it runs beside them.
	r.perSecond /= 1 + time.Since(began).Seconds()/(t.warmUp+t.round).Seconds()
	p.assigned, p.closingCPU = p.assigned+r.assigned, p.closingCPU+cpuTimeOf(p.serverPIDs()...)-cpu
	return r, err
}

// liveHeap returns the nodes' mean live heap in bytes. Only a collection updates that metric, so
// it requests heap profiles, which produce garbage, until a whole collection has run.
func liveHeap(ctx context.Context, servers []string) (mean float64, err error) {
	for _, server := range servers {
		for first := -1.0; ; {
			page, err := getWithIndex(ctx, server, "/metrics")
			if err != nil {
				return 0, err
			}
			collections := metricValue(page.body, "go_gc_duration_seconds_count")
			if first < 0 {
				first = collections
			}
			if collections >= first+2 {
				mean += metricValue(page.body, "rondo_heap_live_bytes") / float64(len(servers))
				break
			}
			if err := requestHeapProfile(ctx, server); err != nil {
				return 0, err
			}
		}
	}
	return mean, nil
}

func requestHeapProfile(ctx context.Context, server string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+server+"/v1/node/profiles/heap", nil)
	if err != nil {
		return err
	}
	response, err := reader.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("get a heap profile from %s: %s", server, response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}
