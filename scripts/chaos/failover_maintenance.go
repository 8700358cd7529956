package main

import (
	"context"
	"errors"
	"net/http"
)

// replacementInterval is the number of rounds from one membership change to the next.
const replacementInterval = 5

// runMaintenance gives a Rondo cluster a past before a round. Every node leads once, so that it has connections
// to all others. Then a follower is restarted or replaced, which leaves those connections dead.
func (t failoverTrial) runMaintenance(ctx context.Context, round int) error {
	rondo, isRondo := t.product.(*rondoProduct)
	if !isRondo {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*setUpTimeout)
	defer cancel()
	count := t.bed.NodeCount()
	for i := range count {
		at := (round + i) % count
		if err := t.awaitAllServing(ctx); err != nil {
			return err
		}
		target := map[string]string{"to": t.bed.ID(at)}
		if err := rondo.api.sendWithRetries(ctx, http.MethodPost, t.bed.URL(at)+"/v1/cluster/transfer", target); err != nil {
			return err
		}
	}
	follower := (round + round%2) % count
	if round%replacementInterval == replacementInterval-1 {
		return t.replaceNode(ctx, clusterOperator{testbed: t.bed, api: rondo.api}, follower)
	}
	err := t.bed.Stop(follower)
	t.bed.Start(follower)
	return err
}

func (t failoverTrial) replaceNode(ctx context.Context, operator clusterOperator, at int) error {
	if err := retry(ctx, func() error { return operator.Remove(ctx, at) }); err != nil {
		return err
	}
	if err := t.bed.Wipe(at); err != nil {
		return err
	}
	t.bed.Start(at)
	err := retry(ctx, func() error { return operator.Add(ctx, at) })
	for voter := range t.bed.NodeCount() {
		err = errors.Join(err, retry(ctx, func() error { return operator.CheckVoter(ctx, voter) }))
	}
	return err
}
