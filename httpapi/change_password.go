package httpapi

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/password"
)

// A passwordChangeBody is the current password and the new one.
type passwordChangeBody struct {
	Current  string `json:"current_password"` // Your current password.
	Password string `json:"password"`         // The new password, at least 12 characters long.
}

// A passwordChangedView is the confirmation of a password change.
type passwordChangedView struct {
	Agent store.AgentID `json:"agent"` // The id of the agent whose password was changed.
}

var passwordChangeShape = shapeOf[passwordChangeBody]()

func changePassword(a *api, c *request) (response, error) {
	body, err := decodeBody[passwordChangeBody](c, passwordChangeShape)
	switch {
	case err != nil:
		return response{}, err
	case c.principal.session == nil:
		return response{}, forbiddenProblem("only a signed-in person can change their password; sign in at /sign-in or with POST /v1/sign-in")
	case body.Current == "" || len(body.Current) > password.MaxBytes:
		return response{}, validationProblem(bodyError("/current_password", "required", "enter your current password"))
	case password.Fault(body.Password) != "":
		return response{}, validationProblem(bodyError("/password", "password", password.Fault(body.Password)))
	case !c.principal.isTrusted():
		return response{}, httpsRequiredProblem()
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return response{}, fmt.Errorf("read the current password: %w", err)
	}
	agent, _ := v.Agents.Get(c.principal.session.Agent)
	row, _ := v.Credentials.Get(agent.Handle)
	if row.Password == "" {
		return response{}, forbiddenProblem("you have no password to change; use your company account, or ask an admin for an invitation link")
	}
	marks := fsm.MarksOf(v, string(agent.ID), agent.Handle, c.principal.address)
	switch right, err := verifyPassword(c.ctx, a, v, marks, row.Password, body.Current); {
	case err != nil:
		return response{}, err
	case !right:
		return response{}, wrongPasswordProblem("the current password is wrong")
	}
	hash, err := a.auth.passwords.Hash(c.ctx, body.Password)
	switch {
	case errors.Is(err, password.ErrBusy):
		return response{}, signInBusyProblem()
	case err != nil:
		return response{}, fmt.Errorf("hash a password: %w", err)
	}
	command := fsm.ChangePassword{Session: c.principal.hash, Verified: row.Revision, Password: hash, TryMarks: marks}
	if v, err = proposeVerified(c.ctx, a, command, c.principal.Name); err != nil {
		return response{}, err
	}
	a.auth.invalidate()
	return response{status: http.StatusOK, index: v.Index, body: passwordChangedView{agent.ID}}, nil
}
