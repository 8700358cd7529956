package jobs

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	// normalizerActor is the actor that normalises contact addresses.
	normalizerActor = "system:addresses"

	// The reader checks for work every NormalizeInterval, and works for at most normalizeTimeSlice at a time so
	// that it never delays decisions.
	NormalizeInterval  = time.Second
	normalizeTimeSlice = 10 * time.Millisecond
)

// RunAddressNormalizer normalises contact addresses while this node is the leader. It covers addresses
// that predate normalisation or were normalised with another region or older rules. Progress is
// stored in the state, so the next leader resumes. It uses the Cluster, Logger and Timeout of o,
// and returns when ctx ends. Each node runs it once, in its own goroutine.
func RunAddressNormalizer(ctx context.Context, o Options, node leaderloop.Node) {
	leaderloop.Run(ctx, node, leaderloop.Job{RunPass: NewAddressNormalizer(o).RunOnce})
}

// An addressNormalizer normalises contact addresses.
type addressNormalizer struct {
	cluster rest.Cluster
	log     hclog.Logger
	timeout time.Duration
}

// NewAddressNormalizer returns the job that RunAddressNormalizer runs.
func NewAddressNormalizer(o Options) *addressNormalizer {
	r := &addressNormalizer{cluster: o.Cluster, log: o.Logger, timeout: o.Timeout}
	if r.log == nil {
		r.log = hclog.NewNullLogger()
	}
	if r.timeout <= 0 {
		r.timeout = rest.DefaultTimeout
	}
	return r
}

// RunOnce normalises the next batch, if a pass is due.
func (r *addressNormalizer) RunOnce(ctx context.Context) (remainder time.Duration) {
	v := r.cluster.View(0)
	pass, due := currentAddressPass(v)
	if !due {
		return NormalizeInterval
	}
	command := normalizeBatch(v, pass, time.Now().Add(normalizeTimeSlice))
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, rest.OperatorKey{}, true), r.timeout)
	defer cancel()
	out, _, err := r.cluster.Propose(ctx, rest.NewNodeOriginatedItem(command, normalizerActor))
	if err == nil && out.Rejection != nil {
		err = out.Rejection // another leader made progress; the next call sees it
	}
	switch {
	case err != nil:
		r.log.Debug("contact addresses are not normalised yet", "error", err)
		return NormalizeInterval
	case command.Done:
		r.log.Info("normalised all contact addresses", "phone_region", command.Region)
		return NormalizeInterval
	default:
		return 0
	}
}

// currentAddressPass returns the current or next pass, and whether it is due. A pass started by a
// newer version is left to that version.
func currentAddressPass(v *store.State) (pass store.AddressNormalization, due bool) {
	pass = v.AddressNormalization
	region := v.Settings.Numbering.Region
	rules := uint32(address.Version)
	if !v.Has(feature.NumberSpellings) {
		rules = 1 // older nodes still store those forms, so the pass for the new rules waits for them
	}
	switch {
	case !v.Has(feature.NormalizedAddresses) || pass.Rules > address.Version:
		return pass, false
	case pass.Rules == 0 || pass.Done && (pass.Rules < rules || pass.Region != region):
		return store.AddressNormalization{Rules: rules, Region: region, Before: pass.Region}, true
	default:
		return pass, !pass.Done
	}
}

// normalizeBatch normalises addresses until the deadline, or until the command is full.
func normalizeBatch(v *store.State, pass store.AddressNormalization, until time.Time) fsm.ReadAddresses {
	command := fsm.ReadAddresses{Rules: pass.Rules, Region: pass.Region, From: pass.Next, Next: pass.Next, Done: true}
	rowsRead, bytes := 0, 0
	for row := range v.Contacts.From(pass.Next) {
		const betweenClocks, enoughBytes = 16, 64 << 10
		rowsRead++
		full := len(command.Contacts) == fsm.MaxNormalizedContacts || bytes > enoughBytes
		if full || rowsRead%betweenClocks == 0 && time.Now().After(until) {
			command.Done = false
			break
		}
		if read, other := normalizeContact(v, row, pass); other {
			command.Contacts = append(command.Contacts, read)
			for _, form := range read.Addresses {
				bytes += len(form)
			}
		}
		command.Next = row.Handle + 1
	}
	return command
}

// normalizeContact returns the normal forms of a contact's addresses, and whether any has changed.
func normalizeContact(v *store.State, row store.Contact, pass store.AddressNormalization) (read fsm.ContactNormalizedAddresses, other bool) {
	read = fsm.ContactNormalizedAddresses{Contact: row.Handle, Revision: row.Revision}
	for i, written := range row.Addresses {
		known := row.NormalizedAddress(i)
		form := address.Renormalize(written, known, address.Normalizer{Region: pass.Before}, address.Normalizer{Region: pass.Region})
		if form != known && !row.Known {
			form = address.Renormalize(written, known, address.Normalizer{Region: pass.Before}, contactAddressNormalizer(v, row, pass))
		}
		read.Addresses = append(read.Addresses, form)
		other = other || form != known
	}
	return read, other
}

// contactAddressNormalizer returns the parsing rules for a contact created by a message. They depend
// on its inbox, because digits may be a channel id.
func contactAddressNormalizer(v *store.State, row store.Contact, pass store.AddressNormalization) address.Normalizer {
	for handle := range v.Conversations.InboxesOf(row.Handle) {
		if inbox, exists := v.Inboxes.Get(handle); exists {
			return rest.NewAddressNormalizer(inbox, pass.Region)
		}
	}
	return address.Normalizer{Region: pass.Region}
}
