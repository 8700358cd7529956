package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/released"
)

// A clusterVariant is one of two clusters that are compared.
type clusterVariant struct {
	name      string
	isRelease bool
	signs     bool
}

// benchSigning compares a cluster that signs its history with one that does not.
func benchSigning(ctx context.Context, arguments []string) error {
	return benchSideBySide(ctx, "signing", arguments, "64", clusterVariant{name: "signed", signs: true}, clusterVariant{name: "unsigned"})
}

// benchRelease compares the working tree with the newest release.
func benchRelease(ctx context.Context, arguments []string) error {
	return benchSideBySide(ctx, "release", arguments, "1,64,256",
		clusterVariant{name: "now"}, clusterVariant{name: released.Newest().Name(), isRelease: true})
}

// install gives the variant its own copy of a binary, because processes that share a file use less CPU.
func (v clusterVariant) install(ctx context.Context, dir, binary string) (err error) {
	switch {
	case binary != "":
	case v.isRelease:
		if binary, err = released.Build(".", released.Newest()); err != nil {
			return err
		}
	default:
		return buildRondo(ctx, dir)
	}
	content, err := os.ReadFile(binary)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "rondo"), content, 0o700)
}

// benchSideBySide runs a cluster of each variant. They take turns, and both stay up throughout.
func benchSideBySide(ctx context.Context, command string, arguments []string, counts string, variants ...clusterVariant) error {
	flags := flag.NewFlagSet(command, flag.ExitOnError)
	current := flags.String("binary", "", "the current binary; by default, the working tree is built")
	older := flags.String("older", "", "the binary of the newest release; by default, it is built from the history")
	flags.StringVar(&counts, "connections", counts, "connection counts, comma-separated")
	length := flags.Duration("round", 3*time.Second, "duration of each round")
	rounds := flags.Int("rounds", 15, "number of rounds; the median is reported")
	base := flags.Int("port-base", 14600, "first of 100 ports")
	if err := flags.Parse(arguments); err != nil {
		return err
	}
	connections, err := parseConnections(counts)
	if err := errors.Join(err, validateRounds(*rounds, *length)); err != nil {
		return err
	}
	var products []*variantProduct
	var all []namedProduct
	for i, v := range variants {
		dir, err := os.MkdirTemp("", "rondo-bench-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		binary := *current
		if v.isRelease {
			binary = *older
		}
		if err := v.install(ctx, dir, binary); err != nil {
			return err
		}
		c, err := startBuiltCluster(ctx, dir, *base+50*i, agents)
		if err != nil {
			return fmt.Errorf("%s: %w", v.name, err)
		}
		defer c.stop()
		p := &variantProduct{rondoProduct: &rondoProduct{devCluster: c, through: "leader"}, signs: v.signs}
		if p.heapBefore, err = liveHeap(ctx, c.servers); err != nil {
			return err
		}
		products, all = append(products, p), append(all, namedProduct{p, v.name, majority})
	}
	fmt.Printf("%s; load average: %s\n", describeMachine(), loadAverage())
	fmt.Printf("medians of %d alternating rounds of %s; Rondo / this is the throughput of the first line divided by that of this one\n\n", *rounds, *length)
	options := compareOptions{roundDurations: roundDurations{*length / 6, *length}, connections: connections, rounds: *rounds}
	found, err := alternateRounds(ctx, options, all)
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

// A variantProduct that signs ends each round with a checkpoint, so that the round pays for hashing all of its events.
type variantProduct struct {
	*rondoProduct
	signs bool // otherwise the round ends with a plain read, which shows the cost of measuring

	assigned   int
	heapBefore float64
	closingCPU time.Duration
}

func (p *variantProduct) runRound(ctx context.Context, n int, t roundDurations) (roundResult, error) {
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
