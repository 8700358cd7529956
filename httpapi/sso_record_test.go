package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// newGroupsFixture returns an ssoFixture with access control, enforced single sign-on and mapped groups.
func newGroupsFixture(t *testing.T) *ssoFixture {
	l := newSSOFixture(t)
	l.setEnforced(true)
	l.provider.RoleClaim, l.provider.Roles = "groups", map[string]string{"support": "agent", "it": "admin"}
	var started struct{ Token struct{ Secret string } }
	if err := json.Unmarshal(l.send("POST", "/v1/access/start", "{}").Body.Bytes(), &started); err != nil {
		t.Fatal(err)
	}
	l.adminToken = started.Token.Secret
	return l
}

func eveIn(groups any) claimSet {
	return claimSet{"sub": "2", "email": "eve@example.com", "groups": groups}
}

// wantBody checks the response to a GET with wantTexts.
func (l *ssoFixture) wantBody(path string, texts ...string) {
	l.t.Helper()
	wantTexts(l.t, l.send("GET", "/v1/"+path, "").Body.String(), texts...)
}

const (
	problemsPath     = "reports/problems"
	criticalRejected = `"code":"sign_on_rejected","severity":"critical"`
	idleRejected     = `"code":"sign_on_rejected_idle","severity":"warning"`
	noRejected       = "!sign_on_rejected"
)

func TestRejectedAdminLosesSessionsAndRights(t *testing.T) {
	l := newGroupsFixture(t)
	l.wantSignIn("in the group", claimSet{"groups": "it"}, "sam")
	laptop, token := l.cookies[0], secret.New()
	l.send("PUT", "/v1/tokens/cli", fmt.Sprintf(`{"name":"CLI","agent":"sam","secret_sha256":%q}`, secret.HexHash(token)))
	wantStatuses := func(when string, ofSession, ofToken int) {
		t.Helper()
		if got := l.request("GET", "/v1/tokens", "", laptop).Code; got != ofSession {
			t.Errorf("%s: the session gets %d, want %d", when, got, ofSession)
		}
		admin := l.adminToken
		l.adminToken = token
		if got := l.request("GET", "/v1/tokens", "").Code; got != ofToken {
			t.Errorf("%s: the token gets %d, want %d", when, got, ofToken)
		}
		l.adminToken = admin
	}

	for problem, claims := range map[string]claimSet{"not_admitted": nil, "overage": {"hasgroups": true}, "failed": {"groups": 7}} {
		l.wantSignIn("without a usable claim", claims, "problem="+problem)
		wantStatuses(problem, http.StatusOK, http.StatusOK)
		l.wantBody(problemsPath, criticalRejected, "the role is unchanged", "!--suspended")
	}
	l.wantSignIn("another account with the address", claimSet{"sub": "3", "groups": "finance"}, "problem=not_admitted")
	wantStatuses("after another account", http.StatusOK, http.StatusOK)

	l.wantSignIn("the group is renamed", claimSet{"groups": "it-staff"}, "problem=not_admitted")
	wantStatuses("renamed", http.StatusUnauthorized, http.StatusForbidden)
	l.wantBody("agents/sam", `"role":"agent"`, `"suspended":false`)
	l.wantBody(problemsPath, idleRejected, `"agents":["sam"]`)

	l.wantSignIn("the group is renamed back", claimSet{"groups": "it"}, "sam")
	wantStatuses("renamed back", http.StatusUnauthorized, http.StatusOK)
	l.wantBody(problemsPath, noRejected)
}

func TestTokenOfARejectedAgentOnlySubmits(t *testing.T) {
	l := newGroupsFixture(t)
	l.wantSignIn("in the group", eveIn("support"), "eve")
	token, admin := secret.New(), l.adminToken
	l.send("PUT", "/v1/tokens/cli", fmt.Sprintf(`{"name":"CLI","agent":"eve","secret_sha256":%q}`, secret.HexHash(token)))
	l.send("PUT", "/v1/inboxes/web", `{"name":"Web"}`)
	l.wantSignIn("in no group", eveIn("finance"), "problem=not_admitted")
	l.adminToken = token
	wantTexts(t, l.request("GET", "/v1/contacts", "").Body.String(), "does not admit")
	l.send("POST", "/v1/inboxes/web/messages", `{"id":"m1","from":{"address":"+15550123"}}`)
	l.adminToken = admin
	l.send("POST", "/v1/agents/eve/identity/dismiss", "{}")
	l.adminToken = token
	l.wantBody("contacts", "+15550123")
}

func TestUpgradeLocksOutRejectedAgents(t *testing.T) {
	l := newGroupsFixture(t)
	l.cluster.state.FeatureLevel = 16
	l.send("PUT", "/v1/teams/desk", `{"name":"Desk","members":[{"agent":"eve"}]}`)
	l.wantSignIn("in no group", eveIn("finance"), "problem=not_admitted")
	l.wantBody("teams/desk/rotation", "!not_admitted")
	l.cluster.finishUpgrade(t)
	l.wantBody("teams/desk/rotation", "not_admitted")
}

func TestRulesOfADemotedSupervisorKeepRunning(t *testing.T) {
	l := newGroupsFixture(t)
	l.provider.Roles["leads"] = "supervisor"
	l.wantSignIn("as a supervisor", eveIn("leads"), "eve")
	token, admin := secret.New(), l.adminToken
	l.send("PUT", "/v1/tokens/cli", fmt.Sprintf(`{"name":"CLI","agent":"eve","secret_sha256":%q}`, secret.HexHash(token)))
	l.send("PUT", "/v1/inboxes/web", `{"name":"Web","access":[{"agent":"sam"},{"agent":"eve"}]}`)
	l.adminToken = token
	l.send("PUT", "/v1/rules/vip", `{"name":"VIP","on":{"on":"conversation_opened"},"steps":[{"add_tag":{"tag":"vip"}}]}`)
	l.send("POST", "/v1/rules/vip/publish", "{}")
	l.adminToken = admin
	l.wantSignIn("in no group", eveIn("finance"), "problem=not_admitted")
	l.send("POST", "/v1/conversations", `{"id":"c1","inbox":"web","from":{"address":"+15550123"}}`)
	l.wantBody("conversations/c1", `"vip"`)
}

func TestProblemOfRejectedSignOnEnds(t *testing.T) {
	for name, end := range map[string]func(*ssoFixture){
		"valid sign-in": func(l *ssoFixture) { l.wantSignIn("back in the group", eveIn("support"), "eve") },
		"deletion":      func(l *ssoFixture) { l.send("DELETE", "/v1/agents/eve", "") },
		"dismissal":     func(l *ssoFixture) { l.send("POST", "/v1/agents/eve/identity/dismiss", "{}") },
		"suspension": func(l *ssoFixture) {
			l.send("PATCH", "/v1/agents/eve", `{"suspended":true}`)
			l.wantSignIn("while suspended", eveIn("support"), "problem=suspended")
			l.send("PATCH", "/v1/agents/eve", `{"suspended":false}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newGroupsFixture(t)
			l.send("PUT", "/v1/agents/eve/presence", `{"status":"available"}`)
			l.send("PUT", "/v1/teams/desk", `{"name":"Desk","members":[{"agent":"eve"}]}`)
			l.wantSignIn("before the first link", eveIn("finance"), "problem=not_admitted")
			l.wantBody(problemsPath, criticalRejected, `"agents":["eve"]`, "rondo agent set eve --suspended")
			l.wantBody("sign-ons", `"agent":"eve"`, `"rejection":"not_admitted"`, `"rejection_open":true`, "!sam")
			end(l)
			l.wantBody(problemsPath, noRejected)
		})
	}
}

func TestRejectedSignOnIsCriticalWhileTheAgentGetsWork(t *testing.T) {
	l := newGroupsFixture(t)
	l.wantSignIn("a colleague", claimSet{"groups": "it"}, "sam")
	l.wantSignIn("in no group", eveIn("finance"), "problem=not_admitted")
	for _, step := range [][3]string{
		{"teams/desk", `{"name":"Desk","members":[{"agent":"eve"}]}`, idleRejected},
		{"agents/eve/presence", `{"status":"in_break"}`, criticalRejected},
		{"agents/eve/presence", `{"status":"away","indefinite":true}`, idleRejected},
		{"inboxes/web", `{"name":"Web","assignment":{"mode":"default_assignee","agent":"eve"}}`, criticalRejected},
		{"inboxes/web", `{"name":"Web","assignment":{"mode":"manual"}}`, idleRejected},
		{"agents/eve", `{"name":"Eve","email":"eve@example.com","role":"supervisor"}`, criticalRejected},
	} {
		l.send("PUT", "/v1/"+step[0], step[1])
		l.wantBody(problemsPath, step[2])
	}
	l.send("POST", "/v1/agents/eve/identity/dismiss", "{}")
	l.wantSignIn("after a dismissal", eveIn("finance"), "problem=not_admitted")
	l.wantBody(problemsPath, criticalRejected)

	l.provider.Roles["it"] = "supervisor"
	l.wantSignIn("as a supervisor", claimSet{"groups": "it"}, "sam")
	wantTexts(t, l.send("GET", "/v1/"+problemsPath, "", l.cookies[0]).Body.String(), noRejected)
}

func TestOnlyTheAgentsOwnAccountIsRecorded(t *testing.T) {
	l := newGroupsFixture(t)
	l.wantSignIn("an unverified address", claimSet{"email_verified": false, "groups": "finance"}, "problem=not_admitted")
	l.wantBody("sign-ons", `"items":[]`)
	l.wantSignIn("a verified address, not yet linked", claimSet{"groups": "finance"}, "problem=not_admitted")
	l.wantBody("agents/sam", `"role":"admin"`)

	l.wantSignIn("the first link", eveIn("support"), "eve")
	l.wantSignIn("a colleague with her address", claimSet{"sub": "3", "email": "eve@example.com", "groups": "support"}, "problem=linked")
	l.wantSignIn("the colleague in no group", claimSet{"sub": "3", "email": "eve@example.com", "groups": "finance"}, "problem=not_admitted")
	l.wantBody("agents/eve/identity", `"rejection":null`, `!"last_sign_on_at":null`)
	l.wantSessions("after the colleague's attempts", 1)

	l.wantSignIn("nobody's address", claimSet{"sub": "s-4711", "email": "cho@example.com", "groups": "support"}, "problem=unknown")
	l.wantSignIn("only a user name", claimSet{"sub": "5", "email": nil, "preferred_username": "sam@example.com", "groups": "it"},
		"problem=unverified")
	wantTexts(t, l.log.String(), "belongs to a colleague", "s-4711", "cho@example.com", "claim upn")
}

func TestApprovalEndsItsProblem(t *testing.T) {
	l := newGroupsFixture(t)
	l.provider.Domains = []string{"example.com"}
	l.wantSignIn("unverified", claimSet{"email_verified": false, "groups": "it"}, "problem=approval")
	l.wantBody(problemsPath, criticalRejected, "awaits approval")
	l.send("POST", "/v1/agents/sam/identity/approve", `{"subject":"1"}`)
	l.wantBody(problemsPath, noRejected)
}

func TestSignOnsAreNotRecordedDuringAnUpgrade(t *testing.T) {
	l := newGroupsFixture(t)
	l.cluster.state.FeatureLevel = 15
	l.wantSignIn("in the group", claimSet{"groups": "it"}, "sam")
	l.wantSignIn("in no group", claimSet{"groups": "finance"}, "problem=not_admitted")
	l.wantBody("sign-ons", `"items":[]`)
	l.wantBody("agents/sam", `"role":"admin"`)
}

func TestIssuersAddressIsReported(t *testing.T) {
	l := newGroupsFixture(t)
	signIn := func(claims claimSet, texts ...string) {
		t.Helper()
		claims["groups"] = "it"
		l.wantSignIn(fmt.Sprint(claims), claims, "sam")
		l.wantBody(problemsPath, texts...)
	}
	const none = "!address_differs"
	signIn(claimSet{"email": "SAM@example.com"}, none)
	signIn(claimSet{"email": "new@example.com", "email_verified": false}, none)
	signIn(claimSet{"email": "not an address"}, none)
	l.provider.Domains = []string{"example.com"}
	signIn(claimSet{"email": nil, "upn": "s1@example.com"}, none)
	signIn(claimSet{"email": "eve@example.com"}, "address_differs", "!--email")
	l.wantBody("agents/sam/identity", `"issuer_email_holder":"eve"`)

	signIn(claimSet{"email": "new@example.com"}, "address_differs", "rondo agent set sam --email new@example.com")
	l.send("POST", "/v1/agents/sam/identity/decline-email", `{"issuer_email":"new@example.com"}`)
	signIn(claimSet{"email": "new@example.com"}, none)
	signIn(claimSet{"email": "newer@example.com"}, "address_differs")
	l.send("PATCH", "/v1/agents/sam", `{"email":"newer@example.com"}`)
	l.wantBody(problemsPath, none)
	if sam, _ := l.cluster.state.Agents.ByID("sam"); l.cluster.state.HasUnprovedAddress(&sam) {
		t.Error("an adopted address that the issuer has verified is unproved")
	}
}

func TestRoleThatTheIssuerOverwritesWarns(t *testing.T) {
	l := newGroupsFixture(t)
	l.wantSignIn("as an agent", eveIn("support"), "eve")
	const warning = "role_follows_issuer"
	for _, step := range [][4]string{
		{"PATCH", "eve", `{"role":"supervisor"}`, warning},
		{"PATCH", "eve", `{"name":"Eve Adler"}`, "!" + warning},
		{"PATCH", "eve", `{"role":"agent"}`, "!" + warning},
		{"PUT", "new", `{"name":"New","email":"new@example.com","role":"admin"}`, warning},
		{"PUT", "plain", `{"name":"Plain","email":"plain@example.com"}`, "!" + warning},
		{"PUT", "root", `{"name":"Root","role":"admin"}`, "!" + warning},
	} {
		wantTexts(t, l.send(step[0], "/v1/agents/"+step[1], step[2]).Body.String(), step[3])
	}
	l.provider.RoleClaim = ""
	wantTexts(t, l.send("PATCH", "/v1/agents/eve", `{"role":"admin"}`).Body.String(), "!"+warning)
}

func TestRejectedClientSecretIsNoticed(t *testing.T) {
	const invalidClient, invalidGrant = "invalid_client", "invalid_grant"
	l := newSSOFixture(t)
	file := "old"
	l.provider.ReadClientSecret = func() (string, error) { return file, nil }
	for _, step := range []struct {
		name, basic, post, result string
		want                      bool
	}{
		{"a wrong code", invalidGrant, invalidGrant, "problem=failed", false},
		{"a wrong code where only Basic is accepted", invalidGrant, invalidClient, "problem=failed", false},
		{"a wrong code where only a form is accepted", invalidClient, invalidGrant, "problem=failed", false},
		{"an expired secret", invalidClient, invalidClient, "problem=failed", true},
		{"a wrong code after that", invalidGrant, invalidGrant, "problem=failed", true},
		{"repaired at the issuer", invalidClient, "", "sam", false},
		{"expired again", invalidClient, invalidClient, "problem=failed", true},
	} {
		l.tokenErrors = map[bool]string{true: step.basic, false: step.post}
		l.wantSignIn(step.name, nil, step.result)
		if got := l.provider.IsClientRejected(); got != step.want {
			t.Errorf("%s: the client counts as rejected: %t, want %t", step.name, got, step.want)
		}
	}
	file = "new"
	if l.provider.IsClientRejected() {
		t.Error("the client counts as rejected after its secret has changed")
	}
}

func TestNewSignatureAlgorithmNeedsNoRestart(t *testing.T) {
	l := newSSOFixture(t)
	l.algorithm = "RS256"
	l.wantSignIn("signed with an algorithm that is not offered", nil, "problem=failed")
	l.algorithm = "ES256"
	l.wantSignIn("after the issuer offers it", nil, "sam")
}

func TestSignInPageLeadsWithEnforcedSingleSignOn(t *testing.T) {
	l := newSSOFixture(t)
	for _, enforced := range []bool{false, true} {
		l.setEnforced(enforced)
		page := l.send("GET", rest.SignInPage, "").Body.String()
		if leads := strings.Index(page, "Use your company account</a>") < strings.Index(page, "<form"); leads != enforced {
			t.Errorf("enforced: %t, and the company account comes first: %t", enforced, leads)
		}
	}
}

func (r *outageRun) proposeAsNode(command fsm.Command) {
	r.t.Helper()
	out, _, err := r.cluster.Propose(r.t.Context(), rest.NewNodeOriginatedItem(command, rest.NodePrincipal))
	if err != nil || out.Rejection != nil {
		r.t.Fatalf("%T: %v, %v", command, err, out.Rejection)
	}
}

func TestOnlyAdminIsEmailedTheirDemotion(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		account := store.Identity{Issuer: "https://id.test", Subject: "1"}
		signIn := fsm.SignIn{ID: "kim", Role: "admin", Identity: account, IsRecorded: true, Minted: store.SecretHash{1}}
		reject := fsm.RejectSignOn{ID: "kim", Identity: account, Reason: store.SignOnNotAdmitted}
		r.proposeAsNode(signIn)
		r.proposeAsNode(reject)
		r.wantMails(2*time.Minute, "kim@example.com|lost their role|rename it back")
		r.killNode(2) // a former admin gets only the title
		r.wantMails(afterDelay, "The cluster is unhealthy|!n3|!rondo cluster")
		r.repairNodes()
		r.proposeAsNode(signIn)
		r.wantMails(afterRecovery, "Resolved: The last admin")

		r.runSteps(`PUT agents/lou {"name":"Lou","role":"admin","email":"lou@example.com"}`)
		r.proposeAsNode(reject)
		r.wantMails(afterDelay)
	})
}
