package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
	"time"

	"golang.org/x/sys/unix"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
)

const (
	pastConversationsPerAgent = 20 // spread over a year
	agentsPerOtherTeam        = 20
	growthStepTimeout         = 3 * time.Minute
)

// A company is one node with its mocks, and the costs of the steps that it has run.
type company struct {
	*dayCluster
	agents int
	home   string         // the directory of shell commands
	values map[string]any // for placeholders; those that are not from a response have a capital
	random *rand.Rand
	costs  map[*growthStep][]stepCost
}

// measure runs a script. It continues after a step that fails, as new routes do in an older binary.
func (c *company) measure(ctx context.Context, binary string, port int, sections []*growthSection, laps int) (failure error) {
	home, err := os.MkdirTemp("", "rondo-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	mocks := startMocks(c.agents)
	defer mocks.Close()
	c.home, c.random, c.costs = home, rand.New(rand.NewPCG(1, 1)), map[*growthStep][]stepCost{}
	c.values = map[string]any{"Mocks": mocks.URL, "Agents": c.agents, "Long": strings.Repeat("A long text. ", 38)}
	c.values["Later"] = time.Now().Add(30 * 24 * time.Hour).UTC().Format(time.RFC3339)
	if err := c.start(ctx, binary, port, mocks.Listener.Addr().String()); err != nil {
		return err
	}
	defer c.stop()
	for _, section := range sections {
		runs := 1
		if section.repeats {
			runs = laps
		}
		for lap := range runs {
			c.values["Lap"] = lap
			for _, step := range section.steps {
				if err := c.run(ctx, step); err != nil && ctx.Err() == nil {
					fmt.Fprintf(os.Stderr, "%d agents, line %d, %.70s: %v\n", c.agents, step.line, step.text, err)
					failure = fmt.Errorf("steps have failed with %d agents: see above", c.agents)
				}
			}
		}
	}
	return errors.Join(failure, ctx.Err())
}

// startMocks serves a Chatwoot with a ticket for each agent, a calendar feed, and a receiver that rejects every webhook.
func startMocks(agents int) *httptest.Server {
	desk := deskmock.New("chatwoot")
	feed := "BEGIN:VCALENDAR\n"
	for n := range agents {
		desk.Agents = append(desk.Agents, deskmock.Agent{ID: fmt.Sprint(100 + n), Name: "Agent", Email: fmt.Sprintf("a%d@example.com", n)})
		desk.CreateTicket(deskmock.Ticket{Customer: 1000 + n, Source: 5})
		day := time.Now().AddDate(0, 0, 7+n%50).Format("20060102")
		feed += fmt.Sprintf("BEGIN:VEVENT\nUID:%[1]d\nDTSTART;VALUE=DATE:%[2]s\nSUMMARY:a%[1]d@example.com vacation\nEND:VEVENT\n", n, day)
	}
	mux := http.NewServeMux()
	mux.Handle("/", desk)
	mux.HandleFunc("/leave.ics", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, feed+"END:VCALENDAR") })
	mux.HandleFunc("/failing", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	mux.HandleFunc("/working", func(http.ResponseWriter, *http.Request) {})
	return httptest.NewServer(mux)
}

// start starts a node with a year of history, and with the teams of a busy day. The script adds the rest.
func (c *company) start(ctx context.Context, binary string, port int, mocks string) error {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	past, err := newStateWithYearOfData(ctx, pastConversationsPerAgent*c.agents)
	if err != nil {
		return err
	}
	snapshot := filepath.Join(c.home, "past.snapshot")
	if err := errors.Join(writeSnapshot(snapshot, past.state), os.Symlink(binary, filepath.Join(c.home, "rondo"))); err != nil {
		return err
	}
	settings := []string{"RONDO_BACKUP_TO=" + c.home, "RONDO_WEBHOOK_HOSTS=" + mocks}
	if c.dayCluster, err = startDayCluster(ctx, binary, port, 1, snapshot, settings...); err != nil {
		return err
	}
	teams := c.agents / agentsPerOtherTeam
	writes := slices.Concat(listForTeams(0, teams, listTeamWrites), listForTeams(0, teams, listRuleWrites))
	if err = errors.Join(c.finishUpgrade(ctx), c.admin.batch(ctx, writes)); err != nil {
		c.stop()
	}
	return err
}

// run executes a step. Its cost includes the work that the node does after responding.
func (c *company) run(ctx context.Context, step *growthStep) error {
	ctx, cancel := context.WithTimeout(ctx, growthStepTimeout)
	defer cancel()
	var cost stepCost
	var err error
	before := c.nodeTime()
	switch {
	case step.request.method == "":
		cost.client, err = c.runShell(ctx, step)
	case step.perAgent > 0:
		err = c.sendBatch(ctx, step)
	default:
		err = c.sendRequest(ctx, step)
	}
	cost.node = c.awaitIdleNode(ctx) - before
	if err == nil && step.isTimed {
		c.costs[step] = append(c.costs[step], cost)
	}
	return err
}

// nodeTime returns the node's CPU time. Its clock is read directly, because /proc counts in steps of 10 ms.
func (c *company) nodeTime() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(int32(^c.pid()<<3|2), &now) // as in clock_getcpuclockid(3); if the node has exited, the step fails
	return time.Duration(now.Nano())
}

// awaitIdleNode returns the node's CPU time once that has nearly stopped growing. It watches for longer after much work,
// because a job pauses between its log entries.
func (c *company) awaitIdleNode(ctx context.Context) time.Duration {
	const shortest, longest, idleShare = 10 * time.Millisecond, 300 * time.Millisecond, 20
	began := c.nodeTime()
	for before := began; ; {
		pause := min(shortest+(before-began)*2, longest)
		sleepIfActive(ctx, pause)
		now := c.nodeTime()
		if now-before < pause/idleShare || ctx.Err() != nil {
			return now
		}
		before = now
	}
}

// fill replaces the placeholders of a text count times, with the numbers from 0 in ${.N}.
func (c *company) fill(text string, count int) (filled []string, err error) {
	pick := func(n int, choices ...string) []string {
		c.random.Shuffle(len(choices), func(i, j int) { choices[i], choices[j] = choices[j], choices[i] })
		return choices[:n]
	}
	quote := func(words []string) string { return `"` + strings.Join(words, `","`) + `"` }
	functions := template.FuncMap{
		"languages": func(n int) string { return quote(pick(n, strings.Fields("en de fr es it nl pt pl")...)) },
		"skills":    func(n int) string { return quote(pick(n, strings.Split("abcdefghijklmnopqrst", "")...)) },
		"needs": func() string { // a third of the customers need two skills
			skills := pick(1+c.random.IntN(3)/2, strings.Split("abcdefghijklmnopqrst", "")...)
			return `{"skill":"` + strings.Join(skills, `"},{"skill":"`) + `"}`
		},
	}
	parsed, err := template.New("").Delims("${", "}").Option("missingkey=error").Funcs(functions).Parse(text)
	for i := 0; i < count && err == nil; i++ {
		var out strings.Builder
		c.values["N"] = i
		err = parsed.Execute(&out, c.values)
		filled = append(filled, out.String())
	}
	return filled, err
}

func (c *company) runShell(ctx context.Context, step *growthStep) (time.Duration, error) {
	line, err := c.fill(step.text, 1)
	if err != nil {
		return 0, err
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", line[0])
	cmd.Dir, cmd.WaitDelay = c.home, time.Second
	cmd.Env = []string{"PATH=" + c.home + ":" + os.Getenv("PATH"), "HOME=" + c.home, "RONDO_SERVERS=http://" + c.addresses[0]}
	cmd.Env = append(cmd.Env, "RONDO_NODE_CONFIG="+os.DevNull) // or the CLI would find a node that is installed on this machine
	var problems bytes.Buffer
	cmd.Stderr = &problems
	if err := cmd.Run(); err != nil {
		return 0, fmt.Errorf("%w: %.300q", err, &problems)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}

func (c *company) sendBatch(ctx context.Context, step *growthStep) error {
	const maxBatch = 1000
	r := step.request
	lines, err := c.fill(r.method+" "+strings.TrimPrefix(r.path, "/v1")+" "+r.body, int(step.perAgent*float64(c.agents)))
	var writes []dayRequest
	for _, line := range lines {
		writes = append(writes, newDayRequest("%s", line))
	}
	for batch := range slices.Chunk(writes, maxBatch) {
		if err == nil {
			err = c.admin.batch(ctx, batch)
		}
	}
	return err
}

// sendRequest sends a step's request, and keeps the fields of the response for later placeholders.
func (c *company) sendRequest(ctx context.Context, step *growthStep) error {
	filled, err := c.fill(step.token+"\n"+step.request.path+"\n"+step.request.body, 1)
	if err != nil {
		return err
	}
	parts := strings.SplitN(filled[0], "\n", 3)
	request, err := http.NewRequestWithContext(ctx, step.request.method, "http://"+c.addresses[0]+parts[1], strings.NewReader(parts[2]))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if step.token != "" {
		request.Header.Set("Authorization", "Bearer "+parts[0])
	}
	response, err := c.admin.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("%s: %.400s", response.Status, body)
	}
	var fields map[string]any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	_ = decoder.Decode(&fields) // pages and downloads have none
	maps.Copy(c.values, fields)
	if items, _ := fields["items"].([]any); len(items) > 0 {
		c.values["First"] = items[0]
	}
	return err
}
