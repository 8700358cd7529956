package server

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cluster"
)

func TestSoleServerProblem(t *testing.T) {
	// A node serves the URL (y), with its private certificate (p), does not (n), is behind a proxy or older (?), or is down (d).
	services := map[rune]cluster.URLService{'y': cluster.URLServicePublic, 'p': cluster.URLServicePrivate, 'n': cluster.URLServiceNone}
	for states, want := range map[string]bool{
		"ynn": true, "ynd": true, "ypp": true, "pnn": true, "ppp": false,
		"y": false, "yyn": false, "yyy": false, "nnn": false, "y??": false, "ydd": false, "?nn": false,
	} {
		nodes := make([]cluster.NodeStatus, len(states))
		for i, state := range states {
			nodes[i].Reachable = state != 'd'
			nodes[i].URLService = services[state]
		}
		if got := len(addSoleServerProblem(nodes, true)[0].Problems) > 0; got != want {
			t.Errorf("%s: got a problem: %t, want %t", states, got, want)
		}
	}
}

func TestSoleServerProblemNamesFinishUpgrade(t *testing.T) {
	for _, sharesCertificates := range []bool{true, false} {
		nodes := []cluster.NodeStatus{{Reachable: true}, {Reachable: true}}
		nodes[0].URLService = cluster.URLServicePublic
		nodes[1].URLService = cluster.URLServiceNone
		detail := addSoleServerProblem(nodes, sharesCertificates)[0].Problems[0].Detail
		if strings.Contains(detail, "finish-upgrade") == sharesCertificates {
			t.Errorf("with shared certificates %t, got %q", sharesCertificates, detail)
		}
	}
}
