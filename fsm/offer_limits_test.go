package fsm

import "github.com/rondohq/rondo/fsm/store"

func offerLimits() []limit {
	offers := func(n int) Command {
		return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferSeconds: number(uint32(n))}}
	}
	return []limit{
		sized("offer", store.MaxOfferSeconds, offers, "/rotation/offer_seconds", "out_of_range"),
		{"short offer", offers(store.MinOfferSeconds), offers(store.MinOfferSeconds - 1), "/rotation/offer_seconds", "out_of_range"},
		sized("missed offers", store.MaxMissedOffers, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{PauseAfterMissed: uint32(n)}}
		}, "/rotation/pause_after_missed", "out_of_range"),
		sized("offer pause", store.MaxSeconds, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferPauseSeconds: number(uint32(n))}}
		}, "/rotation/offer_pause_seconds", "out_of_range"),
	}
}
