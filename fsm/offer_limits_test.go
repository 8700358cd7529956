package fsm

import "github.com/rondohq/rondo/fsm/store"

func offerLimits() []limitCase {
	offers := func(n int) Command {
		return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferSeconds: uint32Ptr(uint32(n))}}
	}
	return []limitCase{
		newLimitCase("offer", store.MaxOfferSeconds, offers, "/rotation/offer_seconds", "out_of_range"),
		{"short offer", offers(store.MinOfferSeconds), offers(store.MinOfferSeconds - 1), "/rotation/offer_seconds", "out_of_range"},
		newLimitCase("missed offers", store.MaxMissedOffers, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{PauseAfterMissed: uint32(n)}}
		}, "/rotation/pause_after_missed", "out_of_range"),
		newLimitCase("offer pause", store.MaxSeconds, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferPauseSeconds: uint32Ptr(uint32(n))}}
		}, "/rotation/offer_pause_seconds", "out_of_range"),
	}
}
