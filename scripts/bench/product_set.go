package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// peers are the products that Rondo can be compared with.
var peers = []string{"etcd", "postgres", "redis"}

// Where a product has synced a conversation before it responds.
const (
	majority = "2 of 3 disks"
	oneDisk  = "1 disk"
)

// A productSet is the set of products in one run.
type productSet struct {
	all   []namedProduct
	stops []func()
}

// stop stops every server that was started.
func (f *productSet) stop() {
	for _, stop := range f.stops {
		stop()
	}
}

// start starts Rondo and the other products that are selected and installed. Call stop even if
// start fails.
func (f *productSet) start(ctx context.Context, dir string, o compareOptions) error {
	nodes, err := startCluster(ctx, dir, o.portBase, agents)
	if err != nil {
		return err
	}
	f.stops = append(f.stops, nodes.stop)
	f.all = append(f.all, namedProduct{&rondoProduct{devCluster: nodes, through: o.through}, "Rondo", majority})
	wanted := func(name string) bool { return slices.Contains(o.with, name) }
	if wanted("etcd") && isInstalled("etcd", "etcd-server") {
		if err := f.startEtcd(ctx, dir, o); err != nil {
			return err
		}
	}
	if wanted("postgres") && (postgresBinDir() != "" || isInstalled("postgres", "postgresql")) {
		if err := f.startPostgres(ctx, dir, o); err != nil {
			return err
		}
	}
	if wanted("redis") && isInstalled("redis-server", "redis-server") {
		r, err := startRedis(ctx, dir, o.portBase+70)
		if err != nil {
			return err
		}
		f.stops = append(f.stops, r.kill)
		f.all = append(f.all, namedProduct{r, "Redis, Lua script", oneDisk})
	}
	return nil
}

func (f *productSet) startEtcd(ctx context.Context, dir string, o compareOptions) error {
	s, err := startEtcd(ctx, dir, o.portBase+40)
	if err != nil {
		return err
	}
	f.stops = append(f.stops, s.stop)
	f.all = append(f.all, namedProduct{&etcd{s, "turns", o.through}, "etcd, compare-and-swap", majority},
		namedProduct{&etcd{s, "puts", o.through}, "etcd, puts without turns", majority})
	return nil
}

func (f *productSet) startPostgres(ctx context.Context, dir string, o compareOptions) error {
	s, err := startPostgres(ctx, dir, o.portBase+60)
	if err != nil {
		return err
	}
	f.stops = append(f.stops, s.stop)
	for _, w := range sqlVariants {
		p, err := newPostgres(ctx, s, w)
		if err != nil {
			return err
		}
		f.all = append(f.all, namedProduct{p, "PostgreSQL, " + w.name, majority})
	}
	return nil
}

// isInstalled reports whether program is in PATH, and warns if it is not.
func isInstalled(program, debian string) bool {
	_, err := exec.LookPath(program)
	if err != nil {
		fmt.Fprintf(os.Stderr, "bench: WITHOUT %s: %q is not in PATH, so it is left out of the comparison. On Debian: apt-get install %s\n",
			strings.ToUpper(strings.TrimSuffix(program, "-server")), program, debian)
	}
	return err == nil
}
