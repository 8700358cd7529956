package store

// The log and the state outlive the binary that wrote them, and during a rolling upgrade nodes
// of two releases read each other's entries. New behaviour is therefore gated by a feature
// level, State.FeatureLevel. The leader raises it with RaiseSemantics once every node supports the
// new level. Until then, and whenever older entries are replayed, Apply behaves as before and
// writes nothing that the new level introduced.
//
// Give a new feature the level MaxFeatureLevel. If that level has been released (see
// testdata/semantics), increment Semantics first. Then gate the feature:
//
//   - A field of a command, row or record: tag it since:"N", with omitempty or omitzero. Its
//     zero value must mean the previous behaviour.
//   - An enum value or event type: add a row to laterWords in package fsm. A field of a command
//     that takes the value needs the tag enum:"NAME".
//   - A command: use commandSince.
//   - Emitting an event, or a change of behaviour: check `tx.FeatureLevel >= N`.
const (
	// FirstFeatureLevel is the feature level of the first release, and of every state until an
	// entry raises it.
	FirstFeatureLevel = 1

	// MaxFeatureLevel is the highest feature level that this binary supports. A node stops before
	// applying an entry that needs a higher one.
	MaxFeatureLevel = 10
)

// BelowFeatureLevel returns the nodes whose announced release does not support the feature level.
func (t Nodes) BelowFeatureLevel(featureLevel uint32) (behind []Node) {
	for row := range t.All() {
		if !row.Removed && row.FeatureLevel < featureLevel {
			behind = append(behind, row)
		}
	}
	return behind
}
