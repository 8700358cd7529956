package cluster

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

var replayDir = flag.String("replay", "", "a folder that a failed simulation has saved, for TestReplaySavedSimulation")

// A simulationRecord is everything known about a finished scenario. Verification uses nothing else, so a
// saved record gives the same result as a fresh one.
type simulationRecord struct {
	Scenario   scenario
	Ops        []*clientOp
	Entries    []appliedEntry `json:"-"` // saved in a separate file, one per line
	Watched    map[int][]watchedRecord
	Batches    []sentBatch
	Faults     []injectedFault
	Violations []string // violations detected during the run

	final []byte // snapshot of the state that all nodes converged on, if they did
	tail  string // end of the nodes' log output
}

// collect copies a simulation's observations into the record.
func (e *simulationRecord) collect(s *simulation) {
	e.Entries, e.tail = s.appliedLog.list(), s.log.tail()
	violations := s.monitor.violations()
	s.history.withLock(func() {
		e.Faults, e.Batches = s.faults, s.history.batches
		e.Ops, e.Watched, e.Violations = slices.Clone(s.history.ops), s.history.watched, slices.Concat(violations, s.history.violations)
	})
}

// A verificationResult holds the violations and the coverage counts.
type verificationResult struct {
	counts     ringModelCounts
	violations []string

	removals, rerouted int // agents removed; conversations rerouted by removals and releases
	coverage           coverageCounts
}

// verify checks the client history against the log, and the log against the rules.
func (e *simulationRecord) verify() verificationResult {
	j := verificationResult{violations: slices.Clone(e.Violations)}
	final, err := e.finalIndex()
	if err != nil {
		j.violations = append(j.violations, err.Error())
		return j
	}
	// The last ticks may come after the nodes were found to agree.
	end, _ := slices.BinarySearchFunc(e.Entries, final+1, func(l appliedEntry, index uint64) int { return cmp.Compare(l.Index, index) })
	state, violations := replayEntries(e.Entries[:end])
	j.violations = append(j.violations, violations...)
	if len(violations) > 0 {
		return j
	}
	if e.final != nil {
		var b bytes.Buffer
		if err := state.WriteSnapshot(&b); err != nil || !bytes.Equal(b.Bytes(), e.final) {
			j.violations = append(j.violations, fmt.Sprintf("the nodes agree on a state that the log does not lead to (index %d, %v)", state.Index, err))
		}
	}
	j.violations = append(j.violations, replayEntriesOn(state, e.Entries[end:])...)
	j.counts, violations = checkRotation(state)
	j.violations = append(j.violations, violations...)
	j.removals, j.rerouted, violations = checkAgentRemovals(state)
	j.violations = append(j.violations, violations...)
	log := replayLog(e.Entries)
	loadClient := checkWorkloads(log)
	j.coverage, j.violations = loadClient.counts, append(j.violations, loadClient.violations...)
	j.violations = append(j.violations, e.verifyAcknowledgedWrites(state)...)
	j.violations = append(j.violations, e.verifyWatchers(state)...)
	j.violations = append(j.violations, checkBatches(log, e.Batches)...)
	ops := resolveUnknownOps(log, e.Ops)
	for team := range simTeams {
		if err := checkLinearizable(ops, team, observedTeamStateOf(state, team)); err != nil {
			j.violations = append(j.violations, err.Error())
		}
	}
	return j
}

// finalIndex returns the index of the state that all nodes converged on, or an index past all entries if they
// did not.
func (e *simulationRecord) finalIndex() (uint64, error) {
	if e.final == nil {
		return math.MaxUint64 - 1, nil
	}
	state, err := store.ReadSnapshot(bytes.NewReader(e.final))
	if err != nil {
		return 0, fmt.Errorf("read the state that the nodes came to: %w", err)
	}
	return state.Index, nil
}

// verifyAcknowledgedWrites checks that each acknowledged write exists once, with the decision that was
// returned, and that no rejected write exists.
func (e *simulationRecord) verifyAcknowledgedWrites(s *store.State) (violations []string) {
	type label struct{ team, label int }
	recordOf := map[label]store.RecordID{}
	teams := map[store.InboxHandle]int{}
	for team := range simTeams {
		inbox, _ := s.Inboxes.ByID(inboxID(team))
		teams[inbox.Handle] = team
	}
	for c := range s.Conversations.All() {
		if conversationLabel(c) < 0 {
			continue // belongs to a settingsWorkload
		}
		at := label{teams[c.Inbox], conversationLabel(c)}
		if old, twice := recordOf[at]; twice {
			violations = append(violations, fmt.Sprintf("applied twice: conversation %d of team %d, decided as %s and again", at.label, at.team, old))
		}
		rec, _ := s.Records.At(c.Opening)
		recordOf[at] = rec.ID
	}
	decisions := map[store.RecordID]string{}
	for _, o := range e.Ops {
		at := label{o.Team, o.Label}
		decision, ok := recordOf[at]
		switch {
		case o.Kind != opOpen:
		case o.End == endNever && ok:
			violations = append(violations, fmt.Sprintf("%s was answered as rejected, and stands there as %s", o.Key, decision))
		case o.End == endDone && !ok:
			violations = append(violations, fmt.Sprintf("lost: %s was acknowledged as %s", o.Key, o.Decision))
		case o.End == endDone && decision != o.Decision:
			violations = append(violations, fmt.Sprintf("%s was acknowledged as %s and stands there as %s", o.Key, o.Decision, decision))
		case o.End == endDone && decisions[decision] != "":
			violations = append(violations, fmt.Sprintf("%s and %s were both told of decision %s", o.Key, decisions[decision], decision))
		case o.End == endDone:
			decisions[decision] = o.Key
		}
	}
	return violations
}

// verifyWatchers checks that each watcher saw the records from the first one on, in order and without gaps or
// duplicates.
func (e *simulationRecord) verifyWatchers(s *store.State) (violations []string) {
	var all []watchedRecord
	for rec := range s.Records.From(store.RecordID{}) {
		all = append(all, watchedRecord{rec.ID, rec.Seq, rec.Event.String()})
	}
	for number, seen := range e.Watched {
		for i, w := range seen {
			if i >= len(all) || all[i] != w {
				violations = append(violations, fmt.Sprintf("watcher %d saw %v as its number %d, which is not what stands there", number, w, i))
				break
			}
		}
	}
	return violations
}

const (
	evidenceFile = "evidence.json"
	entriesFile  = "entries.jsonl"
	stateFile    = "final.snapshot"
	nodesFile    = "nodes.log"
)

// save writes the record to a directory and logs its path.
func (e *simulationRecord) save(t *testing.T) {
	t.Helper()
	dir := t.ArtifactDir()
	if artifacts := flag.Lookup("test.artifacts"); artifacts == nil || artifacts.Value.String() != "true" {
		var err error // that directory would be deleted with the test
		if dir, err = os.MkdirTemp("", "rondo-simulation-"); err != nil {
			t.Error(err)
			return
		}
	}
	if err := e.write(dir); err != nil {
		t.Errorf("save what was seen: %v", err)
		return
	}
	t.Logf("saved: look at it again with  go test ./cluster -run TestReplaySavedSimulation -replay %s", dir)
}

func (e *simulationRecord) write(dir string) error {
	head, err := json.MarshalIndent(e, "", " ")
	if err != nil {
		return err
	}
	var lines bytes.Buffer
	encoder := json.NewEncoder(&lines)
	for _, entry := range e.Entries {
		if err := encoder.Encode(entry); err != nil {
			return err
		}
	}
	err = nil
	for name, data := range map[string][]byte{evidenceFile: head, entriesFile: lines.Bytes(), stateFile: e.final, nodesFile: []byte(e.tail)} {
		if data != nil {
			err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o600))
		}
	}
	return err
}

func readSimulationRecord(dir string) (*simulationRecord, error) {
	head, err := os.ReadFile(filepath.Join(dir, evidenceFile))
	if err != nil {
		return nil, err
	}
	e := &simulationRecord{}
	if err := json.Unmarshal(head, e); err != nil {
		return nil, err
	}
	lines, err := os.ReadFile(filepath.Join(dir, entriesFile))
	if err != nil {
		return nil, err
	}
	for decoder := json.NewDecoder(bytes.NewReader(lines)); decoder.More(); {
		var entry appliedEntry
		if err := decoder.Decode(&entry); err != nil {
			return nil, err
		}
		e.Entries = append(e.Entries, entry)
	}
	if e.final, err = os.ReadFile(filepath.Join(dir, stateFile)); errors.Is(err, os.ErrNotExist) {
		return e, nil
	}
	return e, err
}
