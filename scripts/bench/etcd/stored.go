package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// readStored returns the number of stored puts, or the stored assignees in turn order.
func readStored(ctx context.Context, endpoints []string, work string) ([]string, error) {
	c, err := connect(endpoints...)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	if work == "puts" {
		all, err := c.Get(ctx, putsKey, clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err != nil {
			return nil, err
		}
		return []string{strconv.FormatInt(all.Count, 10)}, nil
	}
	all, err := c.Get(ctx, givenKey, clientv3.WithPrefix())
	if err != nil {
		return nil, err
	}
	took := make([]string, len(all.Kvs))
	for _, row := range all.Kvs {
		words := strings.Fields(string(row.Value))
		if len(words) != 3 {
			return nil, fmt.Errorf("etcd has %q", row.Value)
		}
		n, err := strconv.Atoi(words[0])
		if err != nil || n < 1 || n > len(took) || took[n-1] != "" {
			return nil, errors.New("a turn is missing or was taken twice: turn " + words[0])
		}
		took[n-1] = words[1]
	}
	return took, nil
}
