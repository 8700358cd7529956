package rest

import (
	"net/http"
	"time"
)

// An upload holds a slot from before its body is read until it has been processed, which bounds the memory of all uploads.
const (
	maxUploads    = 2
	uploadTimeout = 2 * time.Minute // for receiving the body, and again for processing it
)

// AsUpload marks a route whose body is a file of up to limit bytes.
func (a Action) AsUpload(limit int) Action {
	a.MaxBodyBytes, a.isUpload = limit, true
	return a
}

// admitUpload takes a slot. On success, the caller must call leave.
func (a *API) admitUpload(w http.ResponseWriter) (leave func(), err error) {
	if !a.AdmitCopy() {
		return nil, TooLargeProblem("the file needs more memory than this node can spare; retry later, or add memory")
	}
	select {
	case a.uploads <- struct{}{}:
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(3 * uploadTimeout)) // test connections have no deadlines
		return func() { <-a.uploads }, nil
	default:
		return nil, TooBusyProblem(maxUploads, "uploads")
	}
}

func (a *API) timeoutOf(rt *Route) time.Duration {
	if rt.isUpload {
		return uploadTimeout
	}
	return a.Timeout + rt.extraTime
}
