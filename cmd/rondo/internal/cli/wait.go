package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// A WaitTimeoutError reports that a change was applied but --wait timed out.
type WaitTimeoutError struct {
	What string
	Err  error
}

func (e *WaitTimeoutError) Error() string {
	return fmt.Sprintf("the change was applied, but %s: %v", e.What, e.Err)
}

// Unwrap returns the last observed state or error.
func (e *WaitTimeoutError) Unwrap() error { return e.Err }

// pollInterval is the interval between polls of the nodes.
const pollInterval = 50 * time.Millisecond

// WaitForAllNodes waits until every node of the cluster has applied an index.
func WaitForAllNodes(ctx context.Context, c *client.Client, index uint64) error {
	var seen error
	for {
		behind, err := nodesBehind(ctx, c, index)
		switch {
		case err == nil && behind == "":
			return nil
		case err == nil:
			seen = errors.New(behind)
		case ctx.Err() == nil || seen == nil:
			seen = err
		}
		timer := time.NewTimer(pollInterval)
		select {
		case <-ctx.Done():
			timer.Stop()
			return &WaitTimeoutError{"it has not reached every node yet", seen}
		case <-timer.C:
		}
	}
}

func nodesBehind(ctx context.Context, c *client.Client, index uint64) (string, error) {
	var list struct {
		Items []struct {
			ID           string
			Reachable    bool
			AppliedIndex uint64 `json:"applied_index"`
		}
	}
	if _, err := c.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &list); err != nil {
		return "", err
	}
	for _, n := range list.Items {
		switch {
		case !n.Reachable:
			return n.ID + " is unreachable", nil
		case n.AppliedIndex < index:
			return fmt.Sprintf("%s has applied %d of %d", n.ID, n.AppliedIndex, index), nil
		}
	}
	return "", nil
}

// longPollTimeout is the wait time of one long-poll request.
const longPollTimeout = "5s"

// ErrManualAssignment reports that a conversation can only be assigned manually, so waiting for an
// assignee is pointless.
var ErrManualAssignment = errors.New("the conversation will not be assigned automatically")

// WaitForAssignment waits until a conversation has an assignee and returns the conversation. It returns
// ErrManualAssignment if that cannot happen automatically, and a WaitTimeoutError on timeout. index is the log
// index of the last response.
func WaitForAssignment(ctx context.Context, c *client.Client, conversation string, index uint64) ([]byte, error) {
	path := "/v1/conversations/" + url.PathEscape(conversation)
	query := "?min_index=" + strconv.FormatUint(index, 10)
	state := "it is queued"
	for {
		var raw []byte
		meta, err := c.Do(ctx, http.MethodGet, path+query, nil, &raw)
		if ctx.Err() != nil {
			return nil, &WaitTimeoutError{"the conversation has no assignee yet", errors.New(state)}
		}
		if err != nil {
			return nil, err
		}
		doc, err := DecodeDoc(raw)
		if err != nil {
			return nil, err
		}
		if assignee, _ := Get(doc, "/assignee"); assignee != nil {
			return raw, nil
		}
		settled, message := needsManualAssignment(doc)
		if settled {
			return raw, fmt.Errorf("the change was applied, but %w: %s", ErrManualAssignment, message)
		}
		state = message
		query = "?wait=" + longPollTimeout + "&min_index=" + strconv.FormatUint(meta.Index, 10)
	}
}

// needsManualAssignment reports whether the conversation can only be assigned manually, and describes its
// state.
func needsManualAssignment(doc Doc) (bool, string) {
	state, _ := Get(doc, "/assignment/state")
	reason, _ := Get(doc, "/assignment/reason")
	status, _ := Get(doc, "/status")
	message := fmt.Sprintf("its state is %s (%s)", FormatValue(state), FormatValue(reason))
	switch {
	case status == "closed":
		return true, "it is closed"
	case state == "manual" || state == "held" || state == "outbound":
		return true, message
	}
	return false, message
}
