package lossyfs

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// controlTimeout limits one request to the disk server.
const controlTimeout = time.Minute

// A Client controls the process that serves a disk. It is safe for concurrent use.
type Client struct {
	mu   sync.Mutex
	conn net.Conn
}

// Dial connects to the Control path of a disk that is being served.
func Dial(control string) (*Client, error) {
	conn, err := net.Dial("unix", control)
	if err != nil {
		return nil, fmt.Errorf("connect to the disk server: %w", err)
	}
	return &Client{conn: conn}, nil
}

// Close closes the connection. The disk stays mounted.
func (c *Client) Close() error { return c.conn.Close() }

// SetFaults replaces the active faults with f.
func (c *Client) SetFaults(f Faults) error {
	_, err := c.send(controlRequest{Faults: &f})
	return err
}

// Counts returns the disk's counters since it was mounted.
func (c *Client) Counts() (Counts, error) { return c.send(controlRequest{}) }

// CutPower simulates a power loss. It rolls back all unsynced changes or, if torn, a random part of
// them. Kill the database first. The disk fails all I/O afterwards: stop its process and serve
// the backing directory with a new one.
func (c *Client) CutPower(seed uint64, torn bool) (Counts, error) {
	return c.send(controlRequest{Cut: &powerCut{seed, torn}})
}

func (c *Client) send(o controlRequest) (Counts, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.conn.SetDeadline(time.Now().Add(controlTimeout)); err != nil {
		return Counts{}, err
	}
	var r controlResponse
	if err := json.NewEncoder(c.conn).Encode(o); err != nil {
		return r.Counts, fmt.Errorf("send a request to the disk server: %w", err)
	}
	if err := json.NewDecoder(c.conn).Decode(&r); err != nil {
		return r.Counts, fmt.Errorf("read the response of the disk server: %w", err)
	}
	if r.Error != "" {
		return r.Counts, errors.New("disk server: " + r.Error)
	}
	return r.Counts, nil
}
