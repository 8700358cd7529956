package connectors

import "time"

// Fetched parses a missed delivery that was retrieved through the provider's API and so needs no
// verification. Any error is a *Refusal.
func Fetched(channel Channel, body []byte, at time.Time) ([]Event, error) {
	events, err := channel.Read(Delivery{Body: body, At: at})
	if err != nil {
		return nil, err //nolint:wrapcheck // a Refusal says all
	}
	return sanitizeEvents(events), nil
}
