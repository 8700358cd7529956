// Package rest is the request pipeline: everything that happens to a request before and after its
// handler. It imports no resource package.
//
// Start with api.go, route.go, action.go and serve.go. The other main files are:
//   - principal.go, authenticator.go, visibility.go: authentication and authorization
//   - rate_limit.go, lanes.go, retry_scheduler.go: rate limits, concurrency limits and fairness
//   - read.go, write.go, idempotency_key.go: reads, long polls and writes
//   - resource.go, etag.go, patch.go, revisions.go: the routes that configurable resources share
//   - decode.go, query.go, list.go: bodies, parameters and pagination
//   - problem.go, rejections.go: error responses
//   - cluster.go, peers.go: the interfaces to this node and to the others
package rest
