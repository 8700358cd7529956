package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// One edit can affect every reservation, so reading them spends the entry's steps. The marked classes are read together, in
// queue order, and timers hold the position for the next entry.

const (
	freeReviewsPerEntry = 64 // so that an entry without steps sets no timer for a few reservations that are still valid
	reviewsPerStep      = 8
)

func (tx *Tx) markClassFrom(class store.ReservationKey, from store.QueueKey) {
	from.Team = class.Team
	tx.review.classes = append(tx.review.classes, store.ReservedQueueKey{Agent: class.Agent, Class: class.ReservationClass, Place: from})
}

// reviewMarkedClasses marks the stranded conversations of the marked classes, but no more than the entry can reroute.
func (tx *Tx) reviewMarkedClasses() {
	var heads reservationHeads
	for _, from := range takeAll(&tx.review.classes) {
		heads.addNext(tx.State, from)
	}
	stranded := 0
	for len(heads) > 0 && tx.spendReview(stranded) {
		head := *heads[0]
		c := tx.Conversations.Find(head.Place.Handle)
		if isStranded(tx.State, c) {
			if stranded >= tx.steps {
				break
			}
			stranded++
			tx.markConversations(c.Handle)
		} else {
			tx.refreshCompanyHashes(*c)
		}
		heads = heads[1:]
		head.Place.Handle++
		heads.addNext(tx.State, head)
	}
	tx.deferReviews(heads)
}

// spendReview pays for reading one reservation. It returns false if that would take one of keptSteps.
func (tx *Tx) spendReview(keptSteps int) bool {
	if rows := tx.reviewedRows; rows >= freeReviewsPerEntry && rows%reviewsPerStep == 0 {
		if tx.steps <= keptSteps {
			return false
		}
		tx.spendBudgetStep()
	}
	tx.reviewedRows++
	return true
}

// deferReviews sets a timer for each agent, at the earliest of the agent's heads.
func (tx *Tx) deferReviews(heads reservationHeads) {
	hasTimer := map[store.AgentHandle]bool{}
	for _, head := range heads {
		if hasTimer[head.Agent] {
			continue
		}
		hasTimer[head.Agent] = true
		timer := store.ReviewTimer(tx.NowMs, head.Agent, head.Place)
		if stored, exists := tx.Timers.Get(timer); !exists || timer.Resume < stored.Resume {
			tx.Timers.Put(timer)
		}
	}
}

// resumeClassReview handles a TimerReview. It takes over all the others, to keep the queue order across agents.
func (tx *Tx) resumeClassReview(fired store.Timer) {
	timers := []store.Timer{fired}
	for timer := range tx.Timers.All() {
		if timer.DueMs > tx.NowMs {
			break
		}
		if timer.Kind == store.TimerReview {
			timers = append(timers, timer)
		}
	}
	for _, timer := range timers {
		tx.Timers.Delete(timer)
		for _, class := range reservationClassesBetween(tx.State, timer.Agent, timer.Agent) {
			tx.markClassFrom(class, timer.ReviewPosition())
		}
	}
}

// reservationHeads holds the next reservation of each class, in queue order and without duplicates.
type reservationHeads []*store.ReservedQueueKey

// addNext adds the first reservation of a class that is not before from, if there is one.
func (heads *reservationHeads) addNext(s *store.State, from store.ReservedQueueKey) {
	next, found := s.Conversations.ReservedByPriority.Next(from)
	if !found || next.Agent != from.Agent || next.Class != from.Class {
		return
	}
	at, isKnown := slices.BinarySearchFunc(*heads, next.Place, func(head *store.ReservedQueueKey, place store.QueueKey) int {
		place.Team = head.Place.Team
		return head.Place.Compare(place)
	})
	if !isKnown {
		*heads = slices.Insert(*heads, at, &next)
	}
}
