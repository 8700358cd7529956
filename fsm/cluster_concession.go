package fsm

import "github.com/rondohq/rondo/fsm/store"

// concessionOfferMs is how long an offer stays open. It covers a request to the other cluster and a commit.
const concessionOfferMs = 3000

// OfferConcession announces that this cluster may give way to a related one. While the offer is open, no
// other cluster gives way to this one. Package cluster/recovery explains the protocol.
type OfferConcession struct{}

// Validate implements Command.
func (OfferConcession) Validate() error { return nil }

func (OfferConcession) apply(tx *Tx) (store.Result, error) {
	tx.Concession.OfferedUntilMs = tx.NowMs + concessionOfferMs
	return store.Result{}, nil
}

// CommitConcession gives way to a related cluster, if the offer is still open and this cluster is still outranked.
type CommitConcession struct {
	// The id of the cluster that continues.
	To string `json:"to" cbor:"1,keyasint"`
	// The end of the offer that was open when the other cluster was asked.
	OfferedUntilMs int64 `json:"offered_until_ms" cbor:"2,keyasint"`
	// The highest count of work at which this cluster is outranked.
	MaxWork uint64 `json:"max_work" cbor:"3,keyasint"`
}

// Validate implements Command.
func (c CommitConcession) Validate() error {
	var check store.Validator
	check.CheckID("/to", c.To)
	return check.Err()
}

func (c CommitConcession) apply(tx *Tx) (store.Result, error) {
	isOffered := tx.NowMs < min(c.OfferedUntilMs, tx.Concession.OfferedUntilMs)
	if !isOffered || tx.Work.Count > c.MaxWork || tx.Concession.To != "" {
		return store.Result{}, store.Reject(store.Outdated, "the concession is out of date; compare the clusters again")
	}
	tx.Concession.To = c.To
	return store.Result{}, nil
}

// WithdrawConcession undoes the concession to a cluster whose failover an operator has abandoned.
type WithdrawConcession struct {
	// The id of the abandoned cluster.
	To string `json:"to" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c WithdrawConcession) Validate() error { return CommitConcession{To: c.To}.Validate() }

func (c WithdrawConcession) apply(tx *Tx) (store.Result, error) {
	if tx.Concession.To == c.To {
		tx.Concession.To = ""
	}
	return store.Result{}, nil
}

func (OfferConcession) allowedOnLowDisk()    {}
func (CommitConcession) allowedOnLowDisk()   {}
func (WithdrawConcession) allowedOnLowDisk() {}
