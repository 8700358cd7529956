package fsm

import (
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

var sampleSigningKey = PutSigningKey{PublicKey: "key", Sealed: store.EncryptedSecret("sealed")}

func init() {
	last := store.RecordID{Index: 7, N: 1}
	samples = append(samples, PutSigningKey{"key", store.EncryptedSecret("sealed"), "old"}, PutSignedCheckpoint{"note", "key", 5, last})
	maps.Copy(laterRows, map[string]any{
		"history signing":        store.HistorySigning{SealedKey: store.EncryptedSecret("sealed"), PublicKey: "key", Checkpoint: "note", Last: last, Event: store.RecordID{Index: 8}},
		"record of a checkpoint": store.Record{ID: store.RecordID{Index: 8}, Event: store.CheckpointSigned, Checkpoint: "note"},
	})
}

func TestConcurrentKeysAndCheckpointsHaveOneWinner(t *testing.T) {
	s := store.NewState()
	s.FeatureLevel = store.MaxFeatureLevel
	r := restorer{state: s}
	r.applyCommands(sampleSigningKey, PutSigningKey{PublicKey: "rival", Sealed: store.EncryptedSecret("other")})
	r.applyCommands(
		PutSignedCheckpoint{Checkpoint: "by the rival", PublicKey: "rival"},
		PutSignedCheckpoint{Checkpoint: "first", PublicKey: "key"},
		PutSignedCheckpoint{Checkpoint: "second", PublicKey: "key"},
	)
	event, _ := s.Records.ByID(s.Signing.Event)
	if r.err != nil || s.Signing.PublicKey != "key" || s.Signing.Checkpoint != "first" || event.Checkpoint != "first" || s.Events != 2 {
		t.Errorf("%d events, %+v, %v", s.Events, s.Signing, r.err)
	}
}
