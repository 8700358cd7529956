package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, MakeChanges{[]Change{changeOf(PutAgent{ID: "chris", Name: "Chris"})}})
	laterRows["keys, of several changes"] = store.KeyRow{Hash: store.KeyHash{1}, Request: store.KeyHash{2}, ExpiresMs: 3, Each: []store.Result{{Created: true, Subject: store.Subject{Noun: store.NounAgent, Handle: 7}}},
		Rejection: &store.Rejection{Reason: store.Invalid, Change: 2}}
	laterRows["refusals, of one of several changes"] = store.Rejection{Reason: store.Invalid, Detail: "no", Change: 2}
}

func changeOf(c Command) Change { return NewChange(NewItem(c, "", "", store.IdempotencyKey{})) }

// TestMakeChangesIsAtomic: all are made, each with a revision of its own, or none.
func TestMakeChangesIsAtomic(t *testing.T) {
	l := newHarness(t)
	put := []Change{
		changeOf(PutAgent{ID: "ana", Name: "Ana"}), changeOf(PutPresence{Agent: "ana", Status: "available"}),
		changeOf(PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "ana"}}}),
		changeOf(PutInbox{ID: "sms", Name: "SMS", Assignment: InboxAssignment{Mode: "rotation", Team: "sales"}}),
	}
	for i := range put {
		t.Run(fmt.Sprint("refused at ", i), func(t *testing.T) {
			wrong := append(append([]Change{}, put[:i]...), changeOf(PutMember{Team: "nobody", Agent: "nobody"}))
			r := l.mustReject(MakeChanges{wrong})
			if int(r.Change) != i+1 {
				t.Errorf("change %d is said to be wrong, and it was %d: %s", r.Change, i+1, r.Detail)
			}
		})
	}
	done := l.mustApply(MakeChanges{put})[0]
	if len(done.Each) != len(put) || !done.Each[3].Created || done.Each[3].Subject.Noun != store.NounInbox {
		t.Errorf("they did %+v", done.Each)
	}
	team, _ := l.state.Teams.ByID("sales")
	inbox, _ := l.state.Inboxes.ByID("sms")
	if team.Revision != done.Seq+3 || inbox.Revision != done.Seq+4 {
		t.Errorf("the revisions are %d and %d behind %d", team.Revision, inbox.Revision, done.Seq)
	}
}
