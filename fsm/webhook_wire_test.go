package fsm

import "github.com/rondohq/rondo/fsm/store"

func init() {
	samples = append(samples,
		AnswerRun{WebhookTry: store.WebhookTry{Run: 3, Call: 12, Try: 2}, OK: true, Status: 200, Failure: store.WebhookStatus, Values: map[string]string{"plan": "gold"}},
	)
}
