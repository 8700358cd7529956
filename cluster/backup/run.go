package backup

import (
	"context"
	"errors"
	"slices"
	"time"
)

// A Run is a current or finished backup or verification.
type Run struct {
	Name     string
	Verifies bool // verifies an existing backup
	Began    time.Time
	Ended    time.Time // zero while running
	Parts    []DestinationProgress

	pending PendingBackup
}

// A DestinationProgress is the progress of a run in one destination.
type DestinationProgress struct {
	Destination *Destination
	Step        BackupPhase // "" before the start and after success
	Bytes       int64
	Good        bool
	Err         error
}

// prepareBackup prepares a backup of the current state.
func (k *Scheduler) prepareBackup(ctx context.Context, plan *Plan, to []*Destination) (*Run, error) {
	at := time.Now().UTC().Truncate(time.Second) // before the state is taken
	s, err := k.cluster.Read(ctx)
	if err != nil {
		return nil, err
	}
	if err := k.pausedError(); err != nil {
		return nil, err
	}
	d := PendingBackup{State: s, At: at, Recipients: plan.Recipients}
	return k.statuses.addRun(&Run{Name: d.Name(), Began: at, Parts: newProgressList(to), pending: d}), nil
}

// prepareVerification prepares the verification of a backup.
func (k *Scheduler) prepareVerification(ctx context.Context, plan *Plan, name string) (*Run, error) {
	var have []*Destination
	for _, p := range plan.Destinations {
		list, err := p.List(ctx)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(list, func(e Entry) bool { return e.Name == name }) {
			have = append(have, p)
		}
	}
	if len(have) == 0 {
		return nil, ErrNotFound
	}
	return k.statuses.addRun(&Run{Name: name, Verifies: true, Began: time.Now().UTC(), Parts: newProgressList(have)}), nil
}

func newProgressList(destinations []*Destination) []DestinationProgress {
	parts := make([]DestinationProgress, 0, len(destinations))
	for _, p := range destinations {
		parts = append(parts, DestinationProgress{Destination: p})
	}
	return parts
}

// execute executes the run for each destination in turn. A failure does not stop the others.
func (r *Run) execute(ctx context.Context, k *Scheduler) error {
	var errs []error
	for i := range r.Parts {
		tell := func(change func(*DestinationProgress)) {
			k.statuses.Lock()
			defer k.statuses.Unlock()
			change(&r.Parts[i])
		}
		destination := r.Parts[i].Destination
		onProgress := func(step BackupPhase, bytes int64) {
			tell(func(p *DestinationProgress) { p.Step, p.Bytes = step, bytes })
		}
		var err error
		if r.Verifies {
			if err = destination.Verify(ctx, r.Name, "", onProgress); err != nil {
				k.log.Error("backup verification failed", "place", destination, "name", r.Name, "error", err)
			}
		} else {
			err = k.backUpAndPrune(ctx, destination, r.pending, onProgress)
		}
		tell(func(p *DestinationProgress) { p.Step, p.Good, p.Err = "", err == nil, err })
		errs = append(errs, err)
	}
	k.statuses.Lock()
	defer k.statuses.Unlock()
	r.Ended, r.pending = time.Now().UTC(), PendingBackup{} // release the state
	return errors.Join(errs...)
}

// backUpAndPrune takes a backup and then applies the retention policy.
func (k *Scheduler) backUpAndPrune(ctx context.Context, p *Destination, d PendingBackup, onProgress func(BackupPhase, int64)) error {
	d.OnProgress = onProgress
	began := time.Now()
	e, err := p.Write(ctx, d)
	if err != nil {
		k.recordFailure(p, err)
		return err
	}
	k.log.Info("backup completed", "place", p, "name", e.Name, "bytes", e.Bytes, "took", time.Since(began).Round(time.Millisecond))
	k.statuses.recordSuccess(p, e)
	dropped, err := p.Prune(ctx, d.State, k.plan.Load().Keep)
	if err != nil {
		k.log.Warn("failed to delete old backups", "place", p, "error", err)
	}
	for _, e := range dropped {
		k.log.Debug("deleted an old backup", "place", p, "name", e.Name)
	}
	k.refreshDestination(ctx, p)
	return nil
}
