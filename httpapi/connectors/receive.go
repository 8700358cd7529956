package connectors

import "net/http"

// ReceiveResult is the result of a delivery. A handshake has no events, and other deliveries may have
// none.
type ReceiveResult struct {
	Response Response // send with status 200 once the events are committed
	Events   []Event
}

// Receive verifies and parses a delivery. Any error is a *Refusal.
func Receive(channel Channel, d Delivery, secrets Secrets) (ReceiveResult, error) {
	response, isHandshake, err := channel.Handshake(d, secrets)
	if err != nil || isHandshake {
		return ReceiveResult{Response: response}, err
	}
	if d.Method != http.MethodPost {
		return ReceiveResult{}, reject(WrongMethod, "the request method is not POST: select POST in the provider's webhook settings")
	}
	if err := channel.Verify(d, secrets); err != nil {
		return ReceiveResult{}, err
	}
	events, err := channel.Read(d)
	if err != nil {
		return ReceiveResult{}, err
	}
	return ReceiveResult{channel.Acknowledgement(), sanitizeEvents(events)}, nil
}
