package recovery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/store"
)

// askAboutDoubtfulRemovals returns the default if in is nil.
func askAboutDoubtfulRemovals(decision removal.Decision, in io.Reader, prompt io.Writer) (removal.Answer, error) {
	summary := decision.SummarizeDoubtful()
	if summary == "" || in == nil {
		return removal.EndAccessOnly, nil
	}
	fmt.Fprintf(prompt, `
These removals may be production's, or may come from a copy of it (%s).
  1  Suspend the agents and revoke the tokens, but keep the contacts
  2  They are production's: repeat them all, and erase the contacts
  3  They are a copy's: repeat none
`, summary)
	for {
		fmt.Fprint(prompt, "Choose 1, 2 or 3, or cancel with Ctrl-C [1]: ")
		switch response, err := readResponse(in); response {
		case "", "1":
			return removal.EndAccessOnly, err
		case "2":
			return removal.RepeatAll, nil
		case "3":
			return removal.RepeatNone, nil
		}
	}
}

// planRemovals asks the questions of a restore.
func (o *restoreOptions) planRemovals(s *store.State, decision removal.Decision, prompt io.Writer) (removal.Plan, error) {
	answer, err := askAboutDoubtfulRemovals(decision, o.input, prompt)
	if err != nil {
		return removal.Plan{}, err
	}
	keep, err := o.chooseKeptAgents(s, decision.Plan(answer, nil).Removed.Agents, prompt)
	return decision.Plan(answer, keep), err
}

// chooseKeptAgents names the agents whom the restore would suspend, and returns those to keep.
func (o *restoreOptions) chooseKeptAgents(s *store.State, suspended []store.AgentID, prompt io.Writer) ([]store.AgentID, error) {
	keep := parseAgentIDs(strings.Join(o.keepAgents, ","))
	for _, id := range keep {
		if agent, found := s.Agents.ByID(id); !found || agent.Suspended {
			return nil, cli.UsageErrorf("--keep-agents: the backup has no agent %q with access. The agents to suspend are: %s. Nothing was changed",
				id, joinAgentIDs(suspended))
		}
	}
	suspended = slices.DeleteFunc(slices.Clone(suspended), func(id store.AgentID) bool { return slices.Contains(keep, id) })
	if len(suspended) == 0 {
		return keep, nil
	}
	fmt.Fprintf(prompt, "\nThese agents were deleted or suspended, so the restore suspends them and requeues their conversations: %s\n",
		joinAgentIDs(suspended))
	if o.input == nil || o.keepAgents != nil {
		fmt.Fprint(prompt, "If a removal was a mistake, repeat this command with --replace --keep-agents ID before you start the node.\n\n")
		return keep, nil
	}
	for {
		fmt.Fprint(prompt, "If a removal was a mistake, type the ids of the agents to keep. To keep none, press Enter: ")
		response, err := readResponse(o.input)
		if err != nil {
			return nil, err
		}
		keep = parseAgentIDs(response)
		unknown := slices.IndexFunc(keep, func(id store.AgentID) bool { return !slices.Contains(suspended, id) })
		if unknown < 0 {
			return keep, nil
		}
		fmt.Fprintf(prompt, "%q is not among these agents.\n", keep[unknown])
	}
}

func parseAgentIDs(text string) (ids []store.AgentID) {
	for _, id := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		ids = append(ids, store.AgentID(id))
	}
	return ids
}

func joinAgentIDs(ids []store.AgentID) string {
	if len(ids) == 0 {
		return "none"
	}
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = string(id)
	}
	return strings.Join(names, ", ")
}

// reviewTimeout is short, because the node keeps trying without the command.
const reviewTimeout = 3 * time.Second

// reviewRemovals is the last step of --confirm. Only a person at a terminal can approve the removals, because they may be
// a clone's, or decline them, because they may be production's.
func (o *recoverOptions) reviewRemovals(ctx context.Context, c server.Config, in io.Reader, out io.Writer) error {
	dataDir := c.DataDir
	lacking, err := removal.ReadLacking(dataDir)
	clusterID, idErr := storage.ClusterIDOf(dataDir)
	if err := errors.Join(err, idErr); err != nil {
		return err
	}
	isApproved, isDeclined := o.askAboutLackingRemovals(lacking, in, out)
	if isApproved {
		isOutdated := func(content destinationContent) bool { return lacking.HasDeclined(content.removals) }
		if lacking.CanBeDeclined() && slices.ContainsFunc(readConfiguredDestinations(ctx, c), isOutdated) {
			return errors.New("none was repeated, because some of these removals were declined on another node. " +
				"Repeat the command when this node has run for five more minutes")
		}
		if err := approveRemovals(ctx, lacking, dataDir, out); err != nil {
			return err
		}
	}
	switch {
	case isDeclined:
		err = lacking.Decline(dataDir)
	case o.closesIncident:
		err = removal.SaveReview(dataDir, clusterID, removal.List{})
	default:
		return nil
	}
	if err != nil {
		return fmt.Errorf("pass the result to the node: %w; correct the cause, and repeat the command", err)
	}
	for end := time.Now().Add(reviewTimeout); removal.IsReviewPending(dataDir, clusterID); sleep.For(ctx, decisionPollPause) {
		if ctx.Err() != nil || time.Now().After(end) {
			fmt.Fprintln(out, "The node records the result in the backup destinations as soon as it runs and reaches them.")
			break
		}
	}
	return nil
}

// askAboutLackingRemovals takes neither Enter, Ctrl-C nor a mistyped response for an answer.
func (o *recoverOptions) askAboutLackingRemovals(lacking removal.Lacking, in io.Reader, out io.Writer) (isApproved, isDeclined bool) {
	if len(lacking.Commands) == 0 {
		return false, false
	}
	fmt.Fprintf(out, "\nThe backup destination lists removals that this cluster lacks (%s), %s.\n", lacking.Summary, lacking.DescribeTimes())
	if !o.yes && o.canPrompt() {
		if lacking.CanBeDeclined() {
			fmt.Fprintln(out, "Your answer is final, also for restores. To decide later, press Enter.")
		}
		fmt.Fprint(out, "Answer no if a copy may have made them, because an erasure cannot be undone. Repeat them here? [y/n] ")
		response, err := readResponse(in)
		switch strings.ToLower(response) {
		case "y", "yes":
			return true, false
		case "n", "no":
			isDeclined = err == nil && lacking.CanBeDeclined()
		}
	}
	fmt.Fprintf(out, "None was repeated. If they are production's, run:\n  %s\n", strings.Join(lacking.Commands, "\n  "))
	if isDeclined {
		fmt.Fprintln(out, "They are declined, so no later confirmation or restore repeats them.")
	} else if lacking.CanBeDeclined() {
		fmt.Fprintln(out, "If they are a copy's, repeat this command on a terminal and answer no. Otherwise a restore may repeat them.")
		fmt.Fprintln(out, "They stay listed as a problem until you answer, or run those commands.")
	}
	return false, isDeclined
}

func approveRemovals(ctx context.Context, lacking removal.Lacking, dataDir string, out io.Writer) error {
	if err := lacking.Approve(dataDir); err != nil {
		return fmt.Errorf("pass the removals to the node: %w", err)
	}
	if !isNodeRunning(ctx, dataDir) {
		fmt.Fprintln(out, "The node repeats them when it starts.")
		return nil
	}
	for end := time.Now().Add(decisionTimeout); removal.IsApprovalPending(dataDir); sleep.For(ctx, decisionPollPause) {
		if ctx.Err() != nil || time.Now().After(end) {
			return errors.New("the node has not repeated the removals yet, but keeps trying: run rondo cluster status to see why")
		}
	}
	fmt.Fprintln(out, "The removals are repeated.")
	return nil
}
