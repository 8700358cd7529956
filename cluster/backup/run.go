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
	Parts    []Part

	draft Draft
}

// A Part is the progress of a run in one destination.
type Part struct {
	Place *Place
	Step  Step // "" before the start and after success
	Bytes int64
	Good  bool
	Err   error
}

// draft prepares a backup of the current state.
func draft(ctx context.Context, k *Keeper, plan *Plan, to []*Place) (*Run, error) {
	at := time.Now().UTC().Truncate(time.Second) // before the state is taken
	s, err := k.cluster.Read(ctx)
	if err != nil {
		return nil, err
	}
	if err := held(k); err != nil {
		return nil, err
	}
	d := Draft{State: s, At: at, Recipients: plan.Recipients}
	return k.board.remember(&Run{Name: d.Name(), Began: at, Parts: partsOf(to), draft: d}), nil
}

// verification prepares the verification of a backup.
func verification(ctx context.Context, k *Keeper, plan *Plan, name string) (*Run, error) {
	var have []*Place
	for _, p := range plan.Places {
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
	return k.board.remember(&Run{Name: name, Verifies: true, Began: time.Now().UTC(), Parts: partsOf(have)}), nil
}

func partsOf(places []*Place) []Part {
	parts := make([]Part, 0, len(places))
	for _, p := range places {
		parts = append(parts, Part{Place: p})
	}
	return parts
}

// do executes the run for each destination in turn. A failure does not stop the others.
func (r *Run) do(ctx context.Context, k *Keeper) error {
	var errs []error
	for i := range r.Parts {
		tell := func(change func(*Part)) {
			k.board.Lock()
			defer k.board.Unlock()
			change(&r.Parts[i])
		}
		place := r.Parts[i].Place
		moved := func(step Step, bytes int64) { tell(func(p *Part) { p.Step, p.Bytes = step, bytes }) }
		var err error
		if r.Verifies {
			if err = place.Verify(ctx, r.Name, "", moved); err != nil {
				k.log.Error("backup verification failed", "place", place, "name", r.Name, "error", err)
			}
		} else {
			err = k.write(ctx, place, r.draft, moved)
		}
		tell(func(p *Part) { p.Step, p.Good, p.Err = "", err == nil, err })
		errs = append(errs, err)
	}
	k.board.Lock()
	defer k.board.Unlock()
	r.Ended, r.draft = time.Now().UTC(), Draft{} // release the state
	return errors.Join(errs...)
}

// write takes a backup and then applies the retention policy.
func (k *Keeper) write(ctx context.Context, p *Place, d Draft, moved func(Step, int64)) error {
	d.Moved = moved
	began := time.Now()
	e, err := p.Write(ctx, d)
	if err != nil {
		k.failed(p, err)
		return err
	}
	k.log.Info("backup completed", "place", p, "name", e.Name, "bytes", e.Bytes, "took", time.Since(began).Round(time.Millisecond))
	k.board.succeeded(p, e)
	dropped, err := p.Thin(ctx, d.State, k.plan.Load().Keep)
	if err != nil {
		k.log.Warn("failed to delete old backups", "place", p, "error", err)
	}
	for _, e := range dropped {
		k.log.Debug("deleted an old backup", "place", p, "name", e.Name)
	}
	k.note(ctx, p)
	return nil
}
