package store

import "github.com/rondohq/rondo/fsm/feature"

// The range of State.FeatureLevel.
const (
	FirstFeatureLevel = feature.FirstLevel
	MaxFeatureLevel   = feature.MaxLevel
)

// Has reports whether a feature is active at the state's feature level.
func (s *State) Has(f feature.Feature) bool { return f.ActiveAt(s.FeatureLevel) }

// BelowFeatureLevel returns the nodes whose announced release does not support the feature level.
func (t Nodes) BelowFeatureLevel(featureLevel uint32) (behind []Node) {
	for row := range t.All() {
		if !row.Removed && row.FeatureLevel < featureLevel {
			behind = append(behind, row)
		}
	}
	return behind
}
