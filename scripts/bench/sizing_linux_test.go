package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestFirstSizingRow starts a server with the year of data that the first row of the manual's sizing table
// describes, and has it load its reports and write a snapshot.
func TestFirstSizingRow(t *testing.T) {
	tier.Require(t, tier.All)
	const api, clusterAddress, gigabyte = "127.0.0.1:25600", "127.0.0.1:25601", 1e9
	page, err := os.ReadFile("../../httpapi/manual/install.md")
	if err != nil {
		t.Fatal(err)
	}
	row := findNumbers(t, string(page), `:\|\n\| ([\d,]+) \| 1 year \| ([\d,]+) \| \d+ \| ([\d.]+) GB \| (\d+) GB`)
	perDay, contacts, stateBytes, memoryBytes := int(row[0]), int(row[1]), row[2]*gigabyte, row[3]*gigabyte

	dir := t.TempDir()
	snapshot := filepath.Join(dir, "year.snapshot")
	if err := writeSnapshot(snapshot, newStateOfAYear(t, perDay, contacts)); err != nil {
		t.Fatal(err)
	}
	debug.FreeOSMemory()
	run := func(name string, args ...string) {
		if output, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, output)
		}
	}
	binary := os.Getenv("RONDO_TEST_BINARY")
	if binary == "" {
		binary = filepath.Join(dir, "rondo")
		run("go", "build", "-o", binary, "github.com/rondohq/rondo/cmd/rondo")
	}
	node := []string{"--node-id", "scale", "--data-dir", filepath.Join(dir, "data"), "--http-listen", api, "--cluster-listen", clusterAddress}
	run(binary, append([]string{"restore", snapshot}, node...)...)
	server := exec.CommandContext(t.Context(), binary, append([]string{"server"}, node...)...)
	server.Env, server.Stderr = []string{}, t.Output() // GOGC would change the result
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		_ = server.Wait()
		close(ended)
	}()
	t.Cleanup(func() { <-ended })
	if _, _, err := awaitServing(t.Context(), api, ended, time.Now()); err != nil {
		t.Fatal(err)
	}
	if err := assignOne(t.Context(), api, 0); err != nil {
		t.Fatal(err)
	}
	awaitIdle(server.Process.Pid)
	download(t, io.Discard, api, "/v1/reports/overview")
	download(t, io.Discard, api, "/v1/cluster/snapshot")
	var metrics strings.Builder
	download(t, &metrics, api, "/metrics")
	live := findNumbers(t, metrics.String(), `\nrondo_heap_live_bytes\S* (\S+)`)[0]
	peak := findNumbers(t, procStatusField(server.Process.Pid, "VmHWM"), `([\d,.]+) MiB`)[0] * (1 << 20)
	t.Logf("the state takes %.2f GB, and the process at most %.2f GB", live/gigabyte, peak/gigabyte)
	if live > stateBytes || live < stateBytes/3 || peak > memoryBytes {
		t.Errorf("the manual says %.1f GB and %.0f GB", stateBytes/gigabyte, memoryBytes/gigabyte)
	}
}

// newStateOfAYear returns a state with saved contacts, and closed conversations of ten writes each.
func newStateOfAYear(t *testing.T, perDay, contacts int) *store.State {
	const yearMs, messages = 365 * store.DayMs, 8
	f := &stateBuilder{state: store.NewState(), nowMs: time.Now().UnixMilli() - yearMs}
	if err := f.createTeam(20); err != nil {
		t.Fatal(err)
	}
	total := 365 * perDay
	for i := range total {
		var commands []fsm.Command
		customer := i * contacts / total
		contact, id := store.ContactID(conversationID(customer)), conversationID(i)
		if customer == f.state.Contacts.Len() {
			addresses := []string{fmt.Sprintf("+1555%08d", customer)}
			name := fmt.Sprint("Ann Example", customer)
			commands = append(commands, fsm.PutContact{ID: contact, Name: name, Addresses: addresses, NormalizedAddresses: addresses})
		}
		commands = append(commands, openCommand(i, contact))
		for m := range messages {
			message := fmt.Sprintf("%x", store.HashOf(fmt.Append(nil, id, m))) // providers' ids do not compress
			direction := []string{"inbound", "outbound"}[m%2]
			commands = append(commands, fsm.AddMessage{Conversation: id, ID: message, Direction: direction, MintedID: "unused"})
		}
		f.nowMs += yearMs / int64(total)
		if err := f.apply(append(commands, fsm.CloseConversation{Conversation: id})...); err != nil {
			t.Fatal(err)
		}
	}
	return f.state
}

// findNumbers returns the numbers that the groups of pattern match in text.
func findNumbers(t *testing.T, text, pattern string) (numbers []float64) {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("nothing matches %s", pattern)
	}
	for _, group := range match[1:] {
		n, err := strconv.ParseFloat(strings.ReplaceAll(group, ",", ""), 64)
		if err != nil {
			t.Fatal(err)
		}
		numbers = append(numbers, n)
	}
	return numbers
}

func download(t *testing.T, to io.Writer, api, path string) {
	t.Helper()
	response, err := http.Get("http://" + api + path)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if _, err := io.Copy(to, response.Body); err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v", path, response.Status, err)
	}
}
