package fsm

import "github.com/rondohq/rondo/fsm/store"

// Limits on views.
const (
	MaxViews       = 200  // per agent, per team, and shared with everyone
	MaxFilterRunes = 2000 // characters in the filter text
)

// deleteAgentViews deletes the private views of a removed agent.
func (tx *Tx) deleteAgentViews(agent store.Agent) {
	var hers []store.View
	for view := range tx.Views.Of(agent.Handle, 0) {
		hers = append(hers, view)
	}
	for _, view := range hers {
		tx.removeView(view)
	}
}

func (tx *Tx) removeView(view store.View) {
	view.Removed, view.Revision = true, tx.Seq
	tx.Views.Put(view)
	tx.emit(store.Record{Event: store.ViewRemoved, Telling: store.Telling{OfThing: store.OfThing{View: view.Handle}}}, nil)
}

func viewsSharedWith(s *store.State, team store.TeamHandle) (list store.SentenceList) {
	for view := range s.Views.Of(0, team) {
		list = append(list, store.Say("the team of view %s", view.ID))
	}
	return list
}
