package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// An Operator changes cluster membership. It must be safe for concurrent use. Its errors are a
// *MemberRefusal, an Unavailable, or an internal error. Every change is idempotent.
type Operator interface {
	// AddNode adds the node at a cluster address and returns its id. If id is not empty, the
	// node must have that id.
	AddNode(ctx context.Context, id, address string) (string, error)

	// RemoveNode removes a node permanently.
	RemoveNode(ctx context.Context, id string) error

	// Leave removes this node, which stops soon after, and returns its id.
	Leave(ctx context.Context) (string, error)

	// Transfer transfers leadership to a node, or to the best candidate if to is empty, and
	// returns the new leader's id.
	Transfer(ctx context.Context, to string) (string, error)

	// FinishUpgrade finishes a rolling upgrade, which rules out a downgrade. Every node must run
	// the newer version.
	FinishUpgrade(ctx context.Context) error

	// AcceptTime advances cluster time to the nodes' clocks after a leap that was held back.
	AcceptTime(ctx context.Context) error
}

// A MemberRefusal is a rejected membership change or other operator request.
type MemberRefusal struct{ Code, Detail string }

func (r *MemberRefusal) Error() string { return r.Detail }

// membershipStatuses maps codes to their HTTP status, where it is not 409.
var membershipStatuses = map[string]int{
	"not_found":        http.StatusNotFound,
	"invalid":          http.StatusBadRequest,
	"node_unreachable": http.StatusUnprocessableEntity,
	"other_cluster":    http.StatusUnprocessableEntity,
	"node_has_state":   http.StatusUnprocessableEntity,
	"no_backups":       http.StatusNotFound,
}

var membershipTitles = map[string]string{
	"not_found":        "Not found",
	"invalid":          "Invalid request",
	"node_unreachable": "Node unreachable",
	"other_cluster":    "Node belongs to another cluster",
	"node_has_state":   "Node is not empty",
	"id_taken":         "Id already in use",
	"address_taken":    "Address already in use",
	"node_removed":     "Node was removed",
	"node_wiped":       "Node's disk was wiped",
	"no_quorum":        "Too few healthy voters would remain",
	"last_voter":       "Last voter",
	"no_successor":     "No eligible successor",
	"too_many_nodes":   "Too many nodes",
	"not_member":       "Not a member",
	"membership_moved": "Membership has changed",

	"upgrade_unfinished": "Upgrade not finished",
	"time_ahead":         "Cluster time is ahead",

	"no_backups":   "Backups not configured",
	"backups_held": "Backups on hold",
	"backup_busy":  "Backup in progress",
	"place_failed": "Backup destination unreadable",
}

// membershipProblem converts an Operator error to a problem.
func membershipProblem(err error) error {
	var no *MemberRefusal
	if !errors.As(err, &no) {
		return fmt.Errorf("change the membership: %w", err)
	}
	status, ok := membershipStatuses[no.Code]
	if !ok {
		status = http.StatusConflict
	}
	title, ok := membershipTitles[no.Code]
	if !ok {
		title = "Request rejected"
	}
	return newProblem(status, no.Code, title, no.Detail)
}

// addNodeBody is the node to add.
type addNodeBody struct {
	ID      string `json:"id"`      // The id that the node must have. If omitted, any id is accepted.
	Address string `json:"address"` // The node's cluster address as `host:port`, such as `10.0.0.4:4601`.
}

// transferBody is the target of a leadership transfer.
type transferBody struct {
	To string `json:"to"` // The id of a voter. Defaults to the best candidate.
}

type emptyBody struct{}

var (
	addNodeShape  = shapeOf[addNodeBody]()
	transferShape = shapeOf[transferBody]()
)

var emptyShape = shapeOf[emptyBody]()

// nodeChangeView is the node that was added or removed.
type nodeChangeView struct {
	ID string `json:"id"`
}

// transferView is the result of a leadership transfer.
type transferView struct {
	Leader string `json:"leader"` // The id of the new leader.
}

// decodeBody decodes a request body that is not a command.
func decodeBody[T any](c *request, s *shape) (body T, err error) {
	c.fieldErrors = nil
	if scan(c.body, s, &c.fieldErrors) {
		if err := json.Unmarshal(c.body, &body); err != nil && len(c.fieldErrors) == 0 {
			c.fieldErrors = append(c.fieldErrors, bodyError("", "malformed", truncateInput(err.Error())))
		}
	}
	if len(c.fieldErrors) > 0 {
		return body, validationProblem(c.fieldErrors[:min(len(c.fieldErrors), maxFieldErrors)]...)
	}
	return body, nil
}

// requireOperator returns the node's Operator, or a problem if it has none.
func requireOperator(a *api) (Operator, error) {
	if operatorStateOf(a).Operator == nil {
		return nil, newProblem(http.StatusNotFound, "no_operator", "Not available", "this node was started without support for membership changes")
	}
	return operatorStateOf(a).Operator, nil
}

func addNode(a *api, c *request) (response, error) {
	body, err := decodeBody[addNodeBody](c, addNodeShape)
	if err != nil {
		return response{}, err
	}
	if body.Address == "" {
		return response{}, validationProblem(bodyError("/address", "required", "the node's cluster address is required as host:port, such as 10.0.0.4:4601"))
	}
	if body.ID != "" && !isValidAgentID(body.ID) {
		return response{}, validationProblem(bodyError("/id", "characters", "must be at most 64 letters, digits or . _ : @ + -"))
	}
	return changeMembership(a, func(o Operator) (string, error) { return o.AddNode(c.ctx, body.ID, body.Address) })
}

func removeNode(a *api, c *request) (response, error) {
	if _, err := decodeBody[emptyBody](c, emptyShape); err != nil {
		return response{}, err
	}
	id := c.path["id"]
	if !isValidAgentID(id) {
		return response{}, newProblem(http.StatusNotFound, "not_found", "Not found", fmt.Sprintf("there is no node %q in the cluster", truncateInput(id)))
	}
	return changeMembership(a, func(o Operator) (string, error) { return id, o.RemoveNode(c.ctx, id) })
}

func leaveCluster(a *api, c *request) (response, error) {
	if _, err := decodeBody[emptyBody](c, emptyShape); err != nil {
		return response{}, err
	}
	return changeMembership(a, func(o Operator) (string, error) { return o.Leave(c.ctx) })
}

func changeMembership(a *api, change func(Operator) (string, error)) (response, error) {
	o, err := requireOperator(a)
	if err != nil {
		return response{}, err
	}
	id, err := change(o)
	if err != nil {
		return response{}, membershipProblem(err)
	}
	return response{status: http.StatusOK, body: nodeChangeView{id}, outcome: outcomeCommitted}, nil
}

func transferLeadership(a *api, c *request) (response, error) {
	body, err := decodeBody[transferBody](c, transferShape)
	if err != nil {
		return response{}, err
	}
	o, err := requireOperator(a)
	if err != nil {
		return response{}, err
	}
	leader, err := o.Transfer(c.ctx, body.To)
	if err != nil {
		return response{}, membershipProblem(err)
	}
	return response{status: http.StatusOK, body: transferView{leader}, outcome: outcomeCommitted}, nil
}

func finishUpgrade(a *api, c *request) (response, error) {
	if _, err := decodeBody[emptyBody](c, emptyShape); err != nil {
		return response{}, err
	}
	o, err := requireOperator(a)
	if err != nil {
		return response{}, err
	}
	if err := o.FinishUpgrade(c.ctx); err != nil {
		return response{}, membershipProblem(err)
	}
	return response{status: http.StatusOK, body: a.cluster.Upgrade(), outcome: outcomeCommitted}, nil
}

// acceptedTimeView is the result of accepting a leap in time.
type acceptedTimeView struct {
	Now timestamp `json:"now"` // The cluster time.
}

func acceptTime(a *api, c *request) (response, error) {
	if _, err := decodeBody[emptyBody](c, emptyShape); err != nil {
		return response{}, err
	}
	o, err := requireOperator(a)
	if err != nil {
		return response{}, err
	}
	if err := o.AcceptTime(c.ctx); err != nil {
		return response{}, membershipProblem(err)
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return response{}, fmt.Errorf("read the cluster time: %w", err)
	}
	return response{status: http.StatusOK, body: acceptedTimeView{formatTimestamp(v.NowMs)}, outcome: outcomeCommitted}, nil
}
