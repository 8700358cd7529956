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

func changePassword(a *api, c *call) (answer, error) {
	body, err := read[passwordChangeBody](c, passwordChangeShape)
	switch {
	case err != nil:
		return answer{}, err
	case c.principal.session == nil:
		return answer{}, forbidden("only a signed-in person can change their password; sign in at /sign-in or with POST /v1/sign-in")
	case body.Current == "" || len(body.Current) > password.MaxBytes:
		return answer{}, invalid(inBody("/current_password", "required", "enter your current password"))
	case password.Fault(body.Password) != "":
		return answer{}, invalid(inBody("/password", "password", password.Fault(body.Password)))
	case !c.principal.trusted():
		return answer{}, httpsNeeded()
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return answer{}, fmt.Errorf("read the current password: %w", err)
	}
	agent, _ := v.Agents.Get(c.principal.session.Agent)
	row, _ := v.Credentials.Get(agent.Handle)
	if row.Password == "" {
		return answer{}, forbidden("you have no password to change; use your company account, or ask an admin for an invitation link")
	}
	marks := fsm.MarksOf(v, string(agent.ID), agent.Handle, c.principal.address)
	switch right, err := tryPassword(c.ctx, a, v, marks, row.Password, body.Current); {
	case err != nil:
		return answer{}, err
	case !right:
		return answer{}, wrongPassword("the current password is wrong")
	}
	hash, err := a.authState.passwords.Hash(c.ctx, body.Password)
	switch {
	case errors.Is(err, password.ErrBusy):
		return answer{}, busySigningIn()
	case err != nil:
		return answer{}, fmt.Errorf("hash a password: %w", err)
	}
	command := fsm.ChangePassword{Session: c.principal.hash, Verified: row.Revision, Password: hash, TryMarks: marks}
	if v, err = settled(c.ctx, a, command, c.principal.Name); err != nil {
		return answer{}, err
	}
	a.authState.forget()
	return answer{status: http.StatusOK, index: v.Index, body: passwordChangedView{agent.ID}}, nil
}
