package recovery

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/fsm/store"
)

func TestChoosingKeptAgents(t *testing.T) {
	s := store.NewState()
	for i, id := range []store.AgentID{"ana", "ben", "cy"} {
		s.Agents.Put(store.Agent{Handle: store.AgentHandle(i + 1), ID: id})
	}
	for name, c := range map[string]struct {
		flag        []string
		typed       *string // nil: no terminal
		want        []store.AgentID
		wantsOutput string
	}{
		"no terminal":   {wantsOutput: "ana, ben\nIf a removal was a mistake, repeat this command with --replace --keep-agents"},
		"flag":          {flag: []string{"ana"}, typed: new("ben\n"), want: []store.AgentID{"ana"}, wantsOutput: "conversations: ben\n"},
		"mistyped flag": {flag: []string{"anna"}, wantsOutput: `no agent "anna" with access. The agents to suspend are: ana, ben`},
		"enter":         {typed: new("\n")},
		"end of input":  {typed: new(""), wantsOutput: "cancelled; nothing was changed"},
		"both":          {typed: new(" ana, ben\n"), want: []store.AgentID{"ana", "ben"}},
		"mistyped":      {typed: new("y\nben\n"), want: []store.AgentID{"ben"}, wantsOutput: `"y" is not among these agents`},
	} {
		o := restoreOptions{keepAgents: c.flag}
		if c.typed != nil {
			o.input = bufio.NewReader(strings.NewReader(*c.typed))
		}
		var output strings.Builder
		got, err := o.chooseKeptAgents(s, []store.AgentID{"ana", "ben"}, &output)
		fmt.Fprint(&output, err)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
		if !strings.Contains(output.String(), c.wantsOutput) {
			t.Errorf("%s: the output is %q, want %q", name, &output, c.wantsOutput)
		}
	}
}

func TestInterruptCancelsAQuestion(t *testing.T) {
	silent, keyboard := io.Pipe()
	defer keyboard.Close()
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	if _, err := readResponse(newTerminalInput(ctx, silent)); !errors.Is(err, errCancelled) {
		t.Errorf("got %v, want %v", err, errCancelled)
	}
}

func TestOnlyAnAnswerDeclinesRemovals(t *testing.T) {
	list := removal.List{Contacts: []backup.ErasedContact{{ID: "kim", Time: time.Unix(100, 0)}}}
	for name, c := range map[string]struct {
		typed                  string
		hasYesFlag, isFailover bool
		wantApproved, wantNo   bool
	}{
		"yes":          {typed: "Y\n", wantApproved: true},
		"no":           {typed: "no\n", wantNo: true},
		"enter":        {typed: "\n"},
		"mistyped":     {typed: "yws\n"},
		"end of input": {},
		"--yes":        {typed: "n\n", hasYesFlag: true},
		"failover":     {typed: "n\n", isFailover: true},
	} {
		lacking := removal.Lacking{List: list, Unapplied: removal.Unapplied{Commands: []string{"erase"}}}
		if !c.isFailover {
			lacking.Foreign = list
		}
		o := recoverOptions{yes: c.hasYesFlag, canPrompt: func() bool { return true }}
		isApproved, isDeclined := o.askAboutLackingRemovals(lacking, strings.NewReader(c.typed), io.Discard)
		if isApproved != c.wantApproved || isDeclined != c.wantNo {
			t.Errorf("%s: approved %t and declined %t, want %t and %t", name, isApproved, isDeclined, c.wantApproved, c.wantNo)
		}
	}
}
