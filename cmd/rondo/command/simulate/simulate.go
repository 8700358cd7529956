// Package simulate implements `rondo simulate` and `rondo staff`. Both send their question to the API:
// that of a cluster, or one in this process over a backup or a log.
//
// Start with simulate.go and staff.go, then source.go (where the history comes from) and log.go. The
// output is in rows.go, text.go and page.go.
package simulate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/httpapi/client"
)

const simulateHelp = `Replay recorded arrivals and presence through the real router, on a copy, and
compare what happened, the unchanged simulation and a draft. Nothing is changed,
and no other system is called.

The draft is a file for rondo apply, with changes to agents, groups, teams,
inboxes, schedules or rules. Its differences from today's configuration apply
throughout the period; other values keep their history. A new agent needs a shift
that controls presence, or --like.

The first line says how many real decisions the unchanged simulation reproduces.
Below 95% there is no verdict. Routing is exact, but people are a model, whose
assumptions are printed with the result.

The history is that of a cluster, of a backup (--backup), or of another product
(--log). A log is played in a team and an inbox with the id "support".`

const simulateExample = `  rondo simulate --since 7d --with draft.yaml
  rondo simulate --with draft.yaml --team billing -o html > what-if.html
  rondo simulate --with hire.yaml --like bea=ana
  rondo simulate --backup today.snapshot --start last-week.snapshot --with draft.yaml
  rondo simulate --log helpdesk.csv --with draft.yaml`

const formatHTML = "html"

// A simulationRequest is the body of POST /v1/simulations.
type simulationRequest struct {
	Since         string             `json:"since,omitempty"`
	Until         string             `json:"until,omitempty"`
	Changes       []manifest.Request `json:"changes,omitempty"`
	Like          map[string]string  `json:"like,omitempty"`
	Team          string             `json:"team,omitempty"`
	WithinSeconds int64              `json:"within_seconds"`
	FixedClosing  bool               `json:"fixed_closing"`

	behaviourAssumptions
}

// SimulateCommand returns `rondo simulate`.
func SimulateCommand(defaults []string) *cobra.Command {
	cmd := &cobra.Command{Use: "simulate", Short: "Try a change on past conversations before you make it", Long: simulateHelp, Example: simulateExample, Args: cobra.NoArgs}
	src := newSource(cmd, defaults, "output format: table, json, yaml or html")
	var request simulationRequest
	var drafts []string
	var within time.Duration
	f := cmd.Flags()
	f.StringArrayVar(&drafts, "with", nil, "YAML file with the draft, or - for standard input (repeatable)")
	f.StringVar(&request.Since, "since", "", "start: a date, a timestamp or an age (default: 7d, or that of --start or --log)")
	f.StringVar(&request.Until, "until", "", "end of the period (default: the end of the history)")
	cli.AcceptPastTime(f.Lookup("since"))
	cli.AcceptPastTime(f.Lookup("until"))
	f.StringVar(&request.Team, "team", "", "count only the conversations of this team")
	f.StringToStringVar(&request.Like, "like", nil, "give a new agent the presence of an existing one, as NEW=EXISTING (repeatable)")
	f.DurationVar(&within, "within", 2*time.Minute, "wait that counts as in time")
	f.BoolVar(&request.FixedClosing, "fixed-closing", false, "close each conversation when it really closed, instead of letting it last as long")
	f.StringVar(&src.start, "start", "", "older backup to start from, instead of rebuilding the state from --backup")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		page := src.Output == formatHTML
		if page {
			src.Output = cli.FormatTable
		}
		if within < 0 {
			return cli.UsageErrorf("--within is %s: use a duration such as 2m", within)
		}
		if src.zone != "" && src.log == "" {
			return cli.UsageErrorf("--zone is the time zone of a log, and a cluster's history has its own: omit it, or add --log")
		}
		if src.start != "" && request.Since == "" {
			request.Since = "36500d"
		}
		src.since, src.until, request.WithinSeconds = request.Since, request.Until, int64(within/time.Second)
		return runSimulation(cmd, src, request, drafts, page)
	}
	cli.UseClientExitCodes(cmd)
	return cmd
}

func runSimulation(cmd *cobra.Command, src *historySource, request simulationRequest, drafts []string, page bool) error {
	out := src.Printer(cmd)
	files, err := readDraft(cmd.InOrStdin(), drafts, out)
	if err != nil {
		return err
	}
	c, err := src.openClient(cmd, &request.behaviourAssumptions, request.WithinSeconds)
	if err != nil {
		return err
	}
	defer c.Close()
	plan, err := planDraft(cmd.Context(), c, files, src.Timeout)
	if err != nil {
		return err
	}
	if request.Changes = plan.Requests(); len(drafts) > 0 && len(request.Changes) == 0 {
		return cli.UsageErrorf("the draft changes nothing: it equals today's configuration, and only the differences are simulated. " +
			"To judge a change that you already made, put the earlier value in the draft and set --since to the time of the change, " +
			"or use --backup with a backup from before the change")
	}
	raw, err := src.pollForResult(cmd, c, "/v1/simulations", request)
	if err != nil {
		return withDraftLocation(err, request.Changes)
	}
	if done, err := out.PrintIfStructured(raw); done {
		return err
	}
	var result simulate.Comparison
	if err := json.Unmarshal(raw, &result); err != nil {
		return fmt.Errorf("decode the response: %w", err)
	}
	if page {
		return writeHTMLReport(out.Out, &result, plan)
	}
	return showComparison(out, &result)
}

// routingKinds are the sections of a file that a draft can change.
var routingKinds = []*catalog.Resource{catalog.Agent, catalog.Group, catalog.Schedule, catalog.Team, catalog.Inbox, catalog.Rule}

func readDraft(in io.Reader, names []string, out *cli.Printer) (manifest.Files, error) {
	files, err := manifest.Read(in, names)
	if err != nil {
		return files, err
	}
	var ignored []string
	files.Resources = slices.DeleteFunc(files.Resources, func(t manifest.Resource) bool {
		routes := slices.Contains(routingKinds, t.Kind)
		if !routes && !slices.Contains(ignored, t.Kind.Plural) {
			ignored = append(ignored, t.Kind.Plural)
		}
		return !routes
	})
	if len(ignored) > 0 {
		out.Warning("these sections of the draft are not simulated: "+strings.Join(ignored, ", "), "not_simulated")
	}
	return files, nil
}

func planDraft(ctx context.Context, c *client.Client, files manifest.Files, timeout time.Duration) (*manifest.Plan, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return manifest.BuildPlan(ctx, c, files)
}

// withDraftLocation makes an error about a change name its place in the draft's file.
func withDraftLocation(err error, changes []manifest.Request) error {
	var problem *client.Problem
	if !errors.As(err, &problem) {
		return err
	}
	for _, field := range problem.Errors {
		number, _, _ := strings.Cut(strings.TrimPrefix(field.Pointer, "/changes/"), "/")
		if i, notNumber := strconv.Atoi(number); notNumber == nil && i >= 0 && i < len(changes) {
			problem.Detail = strings.TrimPrefix(problem.Detail, fmt.Sprintf("change %d: ", i+1))
			return fmt.Errorf("the draft is invalid (%s): %w", changes[i].Where, err)
		}
	}
	return err
}
