package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

// redis is a single server that syncs its log before it responds.
type redis struct {
	*server
	address string
	script  string // its hash
	rounds  int
}

// redisAssignScript takes a turn and stores the assignee, unless the conversation is already assigned.
const redisAssignScript = `local known = redis.call('HGET', 'given', ARGV[1])
if known then return known end
local turn = redis.call('INCR', 'turn')
local row = string.format('%d %d %s', turn, turn % ARGV[3], ARGV[2])
redis.call('HSET', 'given', ARGV[1], row)
return row`

func startRedis(ctx context.Context, dir string, port int) (*redis, error) {
	if err := requireFreePorts(port); err != nil {
		return nil, err
	}
	dir = filepath.Join(dir, "redis")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	s, err := startServer(dir, "redis", exec.Command("redis-server", "--bind", "127.0.0.1", "--port", strconv.Itoa(port), "--dir", dir,
		"--appendonly", "yes", "--appendfsync", "always", "--save", ""))
	if err != nil {
		return nil, err
	}
	r := &redis{server: s, address: fmt.Sprintf("127.0.0.1:%d", port)}
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for {
		c, err := r.dial("")
		if err == nil {
			r.script, err = c.queryString("SCRIPT", "LOAD", redisAssignScript)
			c.close()
		}
		if err == nil {
			return r, nil
		}
		if sleep.For(ctx, 50*time.Millisecond) != nil {
			s.kill()
			return nil, fmt.Errorf("redis did not start: %w\n%s", err, s.logTail())
		}
	}
}

func (r *redis) serverPIDs() []int { return []int{r.cmd.Process.Pid} }

func (r *redis) prepare(context.Context, int, roundDurations) error { return nil }

func (r *redis) runRound(ctx context.Context, n int, t roundDurations) (roundResult, error) {
	r.rounds++
	var clients []loadClient
	defer func() { closeAll(clients) }()
	for i := range n {
		c, err := r.dial(fmt.Sprintf("r%dc%d", r.rounds, i))
		if err != nil {
			return roundResult{}, err
		}
		clients = append(clients, c)
	}
	return runClients(ctx, clients, t)
}

func (r *redis) verify(_ context.Context, assigned int) error {
	c, err := r.dial("")
	if err != nil {
		return err
	}
	defer c.close()
	rows, err := c.queryList("HVALS", "given")
	if err != nil {
		return err
	}
	took := make([]string, len(rows))
	for _, row := range rows {
		turn, rest, _ := strings.Cut(row, " ")
		n, err := strconv.Atoi(turn)
		if err != nil || n < 1 || n > len(rows) || took[n-1] != "" {
			return fmt.Errorf("%w: a turn is missing or was taken twice: %q of %d", errVoidRun, row, len(rows))
		}
		took[n-1], _, _ = strings.Cut(rest, " ")
	}
	return verifyTurns(took, assigned)
}

// A redisConn is a minimal Redis client.
type redisConn struct {
	net.Conn
	in     *bufio.Reader
	script string
	prefix string
	count  int
}

func (r *redis) dial(prefix string) (*redisConn, error) {
	conn, err := net.Dial("tcp", r.address)
	if err != nil {
		return nil, err
	}
	return &redisConn{Conn: conn, in: bufio.NewReader(conn), script: r.script, prefix: prefix}, nil
}

func (c *redisConn) close() { _ = c.Close() }

// assignNext implements loadClient.
func (c *redisConn) assignNext(context.Context) error {
	c.count++
	id := fmt.Sprintf("%s-%d", c.prefix, c.count)
	_, err := c.queryString("EVALSHA", c.script, "0", id, id, strconv.Itoa(agents))
	return err
}

func (c *redisConn) send(words ...string) error {
	out := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		out = fmt.Appendf(out, "$%d\r\n%s\r\n", len(word), word)
	}
	_, err := c.Write(out)
	return err
}

func (c *redisConn) queryString(words ...string) (string, error) {
	if err := c.send(words...); err != nil {
		return "", err
	}
	return c.readString()
}

func (c *redisConn) queryList(words ...string) ([]string, error) {
	if err := c.send(words...); err != nil {
		return nil, err
	}
	_, n, err := c.readReplyHeader()
	if err != nil {
		return nil, err
	}
	var all []string
	for range n {
		text, err := c.readString()
		if err != nil {
			return nil, err
		}
		all = append(all, text)
	}
	return all, nil
}

// readReplyHeader reads the first line of a reply and returns its type and number.
func (c *redisConn) readReplyHeader() (kind byte, n int, err error) {
	line, err := c.in.ReadString('\n')
	if err != nil {
		return 0, 0, err
	}
	if !slices.Contains([]byte("$*"), line[0]) {
		return 0, 0, errors.New("redis: " + strings.TrimSpace(line))
	}
	n, err = strconv.Atoi(strings.TrimSpace(line[1:]))
	return line[0], n, err
}

func (c *redisConn) readString() (string, error) {
	_, n, err := c.readReplyHeader()
	if err != nil || n < 0 {
		return "", errors.Join(err, errors.New("no reply from redis"))
	}
	text := make([]byte, n+2)
	_, err = io.ReadFull(c.in, text)
	return string(text[:n]), err
}
