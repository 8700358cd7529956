package httpapi

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const (
	listTokens   = "GET /v1/tokens"
	listProblems = "GET /v1/reports/problems"
	submitAForm  = `POST /v1/inboxes/south-inbox/forms {"form":"demo","from":{"address":"new@example.com"}}`
)

// newTwoAdminsFixture has the admins Ian and Ada, each with a token of their name that acts as them.
func newTwoAdminsFixture(t *testing.T) *accessFixture {
	c := newClientsFixture(t, "rules", false)
	for _, id := range []string{"ian", "ada"} {
		c.mustSend("admin", `PUT /v1/agents/`+id+` {"name":"`+id+`","role":"admin"}`)
		c.createToken("admin", id, `"agent":"`+id+`"`)
	}
	return c
}

func (c *fakeCluster) setFeatureLevel(level uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state.FeatureLevel = level
}

func (c *fakeCluster) finishUpgrade(t *testing.T) {
	c.mu.Lock()
	for _, node := range c.state.Nodes.BelowFeatureLevel(store.MaxFeatureLevel) {
		node.FeatureLevel = store.MaxFeatureLevel
		c.state.Nodes.Put(node)
	}
	c.mu.Unlock()
	raise := rest.NewNodeOriginatedItem(fsm.RaiseSemantics{To: store.MaxFeatureLevel}, rest.NodePrincipal)
	if out, _, err := c.Propose(t.Context(), raise); err != nil || out.Rejection != nil {
		t.Fatalf("finish the upgrade: %v, %v", err, out.Rejection)
	}
}

func TestTokenFollowsItsCreator(t *testing.T) {
	for name, steps := range map[string][2]string{
		"demotion":   {`PATCH /v1/agents/ian {"role":"supervisor"}`, `PATCH /v1/agents/ian {"role":"admin"}`},
		"suspension": {`PATCH /v1/agents/ian {"suspended":true}`, `PATCH /v1/agents/ian {"suspended":false}`},
		"deletion":   {`DELETE /v1/agents/ian`, `PUT /v1/agents/ian {"name":"Ian","role":"admin","restore":true}`},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTwoAdminsFixture(t)
			c.createToken("ian", "laptop", `"role":"admin"`)
			c.createToken("laptop", "spare", `"role":"admin"`)
			c.createToken("ian", "as-ada", `"agent":"ada"`)
			c.createToken("ian", "hr", `"permissions":["agents.write"]`)
			c.createToken("ian", "audit", `"role":"auditor"`)
			c.createToken("as-ada", "of-ada", `"role":"admin"`)
			c.expect("ada", "GET /v1/agents/ian/holdings", http.StatusOK, `"dependent_token","id":"spare"`, `"created_token","id":"audit"`)

			c.mustSend("ada", steps[0])
			for _, token := range []string{"laptop", "spare", "as-ada"} {
				c.expect(token, listTokens, http.StatusForbidden, "rondo token rotate "+token)
				c.wantStatus(token, "GET /v1/conversations", http.StatusForbidden)
				c.wantStatus(token, `POST /v1/tokens/`+token+`/exchange {}`, http.StatusForbidden)
				c.mustSend(token, submitAForm)
			}
			c.wantStatus("hr", `PUT /v1/agents/new {"name":"N"}`, http.StatusForbidden)
			c.wantStatus("hr", submitAForm, http.StatusForbidden)
			for _, token := range []string{"admin", "audit", "of-ada"} {
				c.mustSend(token, listTokens)
			}
			c.expect("ada", listProblems, http.StatusOK, "token_limited", "rotate laptop", "rotate hr", "!rotate audit")

			c.mustSend("ada", steps[1])
			c.mustSend("spare", listTokens)
			c.expect("ada", listProblems, http.StatusOK, "!token_limited")
		})
	}
}

func TestRotationTakesATokenOver(t *testing.T) {
	c := newTwoAdminsFixture(t)
	rotate := func(id string) {
		c.secrets["old-"+id] = c.secrets[id]
		c.secrets[id] = c.secretOf(t, c.mustSend("ada", "POST /v1/tokens/"+id+"/exchange {}"))
	}
	c.createToken("ian", "early", `"role":"admin"`)
	c.createToken("ian", "late", `"role":"admin"`)
	c.createToken("admin", "keys", `"permissions":["access.write","messages.receive"]`)
	rotate("early")
	c.mustSend("old-early", listTokens) // the grace period holds while Ian is an admin

	c.mustSend("ada", "DELETE /v1/agents/ian")
	c.wantStatus("keys", "POST /v1/tokens/late/exchange {}", http.StatusForbidden)
	rotate("late")
	for _, token := range []string{"early", "late"} {
		c.wantStatus("old-"+token, submitAForm, http.StatusUnauthorized)
		c.expect(token, "GET /v1/tokens/"+token, http.StatusOK, `"responsible":"ada"`, `"orphaned":false`)
	}
	c.mustSend("admin", `PATCH /v1/agents/ada {"role":"agent"}`)
	c.wantStatus("late", listTokens, http.StatusForbidden)
}

func TestEmergencyAdminsTokensDependOnNobody(t *testing.T) {
	for email, want := range map[string]int{"": http.StatusOK, "ann@example.com": http.StatusForbidden} {
		c := newTwoAdminsFixture(t)
		c.mustSend("admin", `PUT /v1/agents/admin {"name":"Admin","role":"admin","email":"`+email+`"}`)
		c.createToken("admin", "first", `"agent":"admin"`)
		c.createToken("first", "ci", `"role":"admin"`)
		c.mustSend("ada", "DELETE /v1/agents/admin")
		c.wantStatus("ci", listTokens, want)
	}
}

func TestTokensOfEarlierLeaversOnlyGetAProblem(t *testing.T) {
	c := newTwoAdminsFixture(t)
	c.setFeatureLevel(feature.TokensFollowCreators.Level() - 1)
	c.createToken("ian", "of-ian", `"role":"admin"`)
	c.createToken("ian", "rotated", `"role":"admin"`)
	c.createToken("ada", "of-ada", `"role":"admin"`)
	c.createToken("of-ada", "child", `"role":"admin"`)
	c.expect("admin", "DELETE /v1/agents/ian", http.StatusOK, "rondo token delete of-ian")
	c.finishUpgrade(t)
	c.mustSend("of-ian", listTokens, "POST /v1/tokens/rotated/exchange {}")
	c.createToken("of-ian", "later", `"role":"admin"`)
	c.expect("admin", listProblems, http.StatusOK, "token_of_leaver", "rotate of-ian", "rotate rotated", "rotate later", "!token_limited")
	c.mustSend("admin", "POST /v1/tokens/rotated/exchange {}")
	c.expect("admin", listProblems, http.StatusOK, "rotate of-ian", "!rotate rotated")

	c.mustSend("admin", `PATCH /v1/agents/ada {"suspended":true}`)
	c.wantStatus("child", listTokens, http.StatusForbidden)
	c.mustSend("admin", `PUT /v1/agents/ian {"name":"Ian","role":"admin","restore":true}`, "DELETE /v1/agents/ian")
	c.wantStatus("of-ian", listTokens, http.StatusForbidden)
}
