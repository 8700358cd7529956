package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

// A novelty is what came with some semantics: calls that the releases before do not
// know. status is what each must answer: 200, or 409 while the upgrade is not finished.
type novelty struct {
	since int
	send  func(t *testing.T, hosts []*host, status int)
}

// novelties make every kind of command that came after the first release.
var novelties = []novelty{
	{2, skipATurn},
	{2, letAProgramIn},
	{2, signIn},
	{8, admitAMachine},
	{3, sayTheCountry},
	{3, bindPeople},
	{4, changeSeveral},
	{4, pauseCalls},
	{5, connectAProvider},
	{5, tellOthers},
	{5, importFromADesk},
	{5, preferARegion},
	{5, keepForAYear},
	{6, unlinkAnAccount},
	{6, putAccessSettings},
	{7, followATicket},
	{6, keepHistoryForAYear},
	{8, raiseTheLimits},
	{6, changeAPassword},
	{7, storeAPollCursor},
	{7, setAServiceLevel},
	{7, sendThroughChannels},
	{8, workALead},
	{8, saveAnAccount},
	{8, creditTurnsAndWrapUp},
	{10, allowPublicHost},
	{10, handleFailedItem},
}

const tooEarly = `{"code":"upgrade_unfinished"}`

// sendNews sends what is new: what the release does not know waits for the end of the
// upgrade.
func (u *upgrade) sendNews(t *testing.T, status int) {
	t.Helper()
	putNews(t, u.hosts[0])
	for _, one := range novelties {
		if status == http.StatusOK || one.since > u.from.Semantics {
			one.send(t, u.hosts, status)
		}
	}
}

// putNews puts the agent and the team that the novelties are about.
func putNews(t *testing.T, n *host) {
	t.Helper()
	n.do(t, http.MethodPut, "/v1/agents/news", `{"name":"News"}`)
	n.do(t, http.MethodPut, "/v1/teams/news", `{"name":"News","members":[{"agent":"news"}]}`)
}

// sayTheCountry also has the leader read the addresses of contacts.
func sayTheCountry(t *testing.T, hosts []*host, status int) {
	t.Helper()
	put := hosts[0].do(t, http.MethodPut, "/v1/numbering", `{"phone_region":"DE"}`)
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		return
	}
	put.want(t, http.StatusCreated, `{"phone_region":"DE"}`)
}

// saveAnAccount changes the account settings, and saves and deletes an account.
func saveAnAccount(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	settings := n.do(t, http.MethodPut, "/v1/account-settings", `{"field":"firm"}`)
	put := n.do(t, http.MethodPut, "/v1/accounts/news", `{"domains":["news.example"]}`)
	if status != http.StatusOK {
		settings.want(t, status, tooEarly)
		put.want(t, status, tooEarly)
		return
	}
	settings.want(t, okOrCreated(settings), `{"field":"firm"}`)
	put.want(t, http.StatusCreated, `{"id":"news"}`)
	n.do(t, http.MethodDelete, "/v1/accounts/news", "").want(t, status, `{"id":"news"}`)
}

// bindPeople lets the limits of the agent news hold for claims, and takes that back: what an
// upgrade may not write yet are fields, too.
func bindPeople(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	bound := n.do(t, http.MethodPut, "/v1/agents/news", `{"name":"News","limits":{"open":5,"binds_people":true}}`)
	if status != http.StatusOK {
		bound.want(t, status, tooEarly)
		return
	}
	bound.want(t, status, `{"id":"news"}`)
	n.do(t, http.MethodPut, "/v1/agents/news", `{"name":"News"}`).want(t, status, `{"id":"news"}`)
}

// changeSeveral changes two things at once.
func changeSeveral(t *testing.T, hosts []*host, status int) {
	t.Helper()
	const several = `{"changes":[{"method":"PATCH","path":"/v1/agents/news","body":{"email":"news@example.com"}},{"method":"PATCH","path":"/v1/teams/news","body":{"self_join":true}}]}`
	made := hosts[0].do(t, http.MethodPost, "/v1/changes", several)
	if status != http.StatusOK {
		made.want(t, status, tooEarly)
		return
	}
	made.want(t, status, `{"changes":[{"status":200},{"status":200}]}`)
}

// okOrCreated is the status of a setting of the whole cluster that was put: the program of a
// release that knows it has done so before.
func okOrCreated(put answer) int {
	if put.status == http.StatusOK {
		return http.StatusOK
	}
	return http.StatusCreated
}

// preferARegion says where the leader should stand, and takes that back.
func preferARegion(t *testing.T, hosts []*host, status int) {
	t.Helper()
	put := hosts[0].do(t, http.MethodPut, "/v1/cluster/regions", `{"preferred":["eu"]}`)
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		return
	}
	put.want(t, okOrCreated(put), `{"preferred":["eu"]}`)
	hosts[0].do(t, http.MethodPut, "/v1/cluster/regions", `{}`).want(t, status, `{"preferred":[]}`)
}

// keepForAYear says how long closed conversations are kept, has none forgotten that is not old, and
// takes that back.
func keepForAYear(t *testing.T, hosts []*host, status int) {
	t.Helper()
	put := hosts[0].do(t, http.MethodPut, "/v1/cluster/retention", `{"closed_days":365,"archive":"none"}`)
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		hosts[0].do(t, http.MethodPut, "/v1/cluster/retention", `{"closed_days":365}`).want(t, status, tooEarly)
		return
	}
	put.want(t, okOrCreated(put), `{"closed_days":365}`)
	proposeAsNode(t, hosts, fsm.ForgetArchived{Conversations: []fsm.ArchivedConversation{{Conversation: 1}}})
	hosts[0].do(t, http.MethodPut, "/v1/cluster/retention", `{}`).want(t, status, `{"closed_days":null}`)
}

// setAServiceLevel also changes the report settings.
func setAServiceLevel(t *testing.T, hosts []*host, status int) {
	t.Helper()
	target := hosts[0].do(t, http.MethodPatch, "/v1/teams/news", `{"service_level":{"within_seconds":120}}`)
	put := hosts[0].do(t, http.MethodPut, "/v1/reports/settings", `{"per_agent":false}`)
	if status != http.StatusOK {
		target.want(t, status, tooEarly)
		put.want(t, status, tooEarly)
		return
	}
	target.want(t, status, `{"service_level":{"percent":80}}`)
	put.want(t, okOrCreated(put), `{"per_agent":false}`)
}

// keepHistoryForAYear also checks that a purge is rejected until the upgrade is finished.
func keepHistoryForAYear(t *testing.T, hosts []*host, status int) {
	t.Helper()
	put := hosts[0].do(t, http.MethodPut, "/v1/cluster/history-retention", `{"days":365}`)
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		hosts[0].do(t, http.MethodPost, "/v1/cluster/purge", "").want(t, status, tooEarly)
		return
	}
	put.want(t, okOrCreated(put), `{"days":365}`)
}

func raiseTheLimits(t *testing.T, hosts []*host, status int) {
	t.Helper()
	put := hosts[0].do(t, http.MethodPut, "/v1/cluster/limits", `{"idempotency_keys":20000000}`)
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		return
	}
	put.want(t, okOrCreated(put), `{"idempotency_keys":20000000}`)
}

// workALead also redistributes the contact that the lead's assignee has gained.
func workALead(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	n.do(t, http.MethodPut, "/v1/agents/successor", `{"name":"Successor"}`)
	n.do(t, http.MethodPut, "/v1/contacts/prospect", `{"name":"Prospect"}`)
	const redistribute, to = "/v1/agents/news/redistribute", `{"to_agent":"successor"}`
	if status != http.StatusOK {
		n.do(t, http.MethodPost, "/v1/contacts/prospect/assign", `{"team":"news","keep_open":true}`).want(t, status, tooEarly)
		n.do(t, http.MethodPost, "/v1/conversations/prospect-lead/worked", "").want(t, status, tooEarly)
		n.do(t, http.MethodPost, redistribute, to).want(t, status, tooEarly)
		return
	}
	proposeAsNode(t, hosts, fsm.AssignContact{Contact: "prospect", Team: "news", KeepOpen: true, MintedID: "prospect-lead"},
		fsm.AssignConversation{Conversation: "prospect-lead", Agent: "news"})
	n.do(t, http.MethodPost, "/v1/conversations/prospect-lead/worked", "").want(t, status, `{"conversation":{"status":"closed"}}`)
	n.do(t, http.MethodPost, redistribute, to).want(t, status, `{"id":"news"}`)
}

func skipATurn(t *testing.T, hosts []*host, status int) {
	t.Helper()
	planned := hosts[0].do(t, http.MethodPost, "/v1/teams/news/rotation/skip", `{"agent":"news"}`)
	if status != http.StatusOK {
		planned.want(t, status, tooEarly)
		return
	}
	planned.want(t, status, `{"team":"news"}`)
	hosts[0].do(t, http.MethodDelete, "/v1/teams/news/rotation/skip/news", "").want(t, status, `{"team":"news"}`)
}

func creditTurnsAndWrapUp(t *testing.T, hosts []*host, status int) {
	t.Helper()
	credited := hosts[0].do(t, http.MethodPost, "/v1/teams/news/rotation/credit", `{"agent":"news","turns":2}`)
	if status != http.StatusOK {
		credited.want(t, status, tooEarly)
		hosts[0].do(t, http.MethodPatch, "/v1/teams/news", `{"rate":{"limit":5,"window_seconds":2592000}}`).want(t, status, tooEarly)
		return
	}
	credited.want(t, status, `{"team":"news"}`)
	hosts[0].do(t, http.MethodDelete, "/v1/teams/news/rotation/credit/news", "").want(t, status, `{"team":"news"}`)
	hosts[0].do(t, http.MethodDelete, "/v1/agents/news/wrap-up", "").want(t, status, `{"id":"news"}`)
	proposeAsNode(t, hosts, fsm.RefreshZone{Team: "news", Zone: store.Zone{Name: "UTC"}})
}

func letAProgramIn(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	token := n.do(t, http.MethodPut, "/v1/tokens/news", `{"name":"News","role":"auditor"}`)
	if status != http.StatusOK {
		token.want(t, status, tooEarly)
		n.do(t, http.MethodPost, "/v1/access/start", "").want(t, status, tooEarly)
		return
	}
	token.want(t, http.StatusCreated, `{"id":"news"}`)
	n.do(t, http.MethodPost, "/v1/tokens/news/exchange", "").want(t, status, `{"id":"news"}`)
	proposeAsNode(t, hosts, fsm.NoteTokens{IDs: []store.TokenID{"news"}})
	n.do(t, http.MethodDelete, "/v1/tokens/news", "").want(t, status, `{"id":"news"}`)
}

// signIn has the agent news set a password, come in and go. Access is controlled for no
// longer than an entry takes: the customers' program has no token.
func signIn(t *testing.T, hosts []*host, status int) {
	t.Helper()
	const unkeyed = "Idempotency-Key: "
	n, link := hosts[0], secret.New()
	invited := n.do(t, http.MethodPost, "/v1/agents/news/invite", fmt.Sprintf(`{"secret_sha256":%q}`, secret.HexHash(link)))
	if status != http.StatusOK {
		invited.want(t, status, tooEarly)
		return
	}
	invited.want(t, status, `{"agent":"news"}`)
	n.do(t, http.MethodPost, "/v1/password", fmt.Sprintf(`{"secret":%q,"password":"twelve and more"}`, link), unkeyed).want(t, status, `{"agent":"news"}`)
	n.do(t, http.MethodPost, "/v1/sign-in", `{"name":"news","password":"twelve and more"}`, unkeyed).want(t, status, `{"agent":"news"}`)
	proposeAsNode(t, hosts, fsm.NoteSessions{}, fsm.StartAccess{Token: "boss"}, fsm.StopAccess{})
	n.do(t, http.MethodDelete, "/v1/agents/news/sessions", "").want(t, status, `{"id":"news"}`)
}

// unlinkAnAccount unlinks the agent news from a company account.
func unlinkAnAccount(t *testing.T, hosts []*host, status int) {
	t.Helper()
	unlinked := hosts[0].do(t, http.MethodDelete, "/v1/agents/news/identity", "")
	if status != http.StatusOK {
		unlinked.want(t, status, tooEarly)
		return
	}
	unlinked.want(t, status, `{"agent":"news","subject":null}`)
}

// putAccessSettings confirms the setting that an upgraded cluster starts with.
func putAccessSettings(t *testing.T, hosts []*host, status int) {
	t.Helper()
	const on = `{"restrict_supervisors":true}`
	if status != http.StatusOK {
		hosts[0].do(t, http.MethodPut, "/v1/access/settings", on).want(t, status, tooEarly)
		return
	}
	hosts[0].do(t, http.MethodGet, "/v1/access", "").want(t, status, on)
	hosts[0].do(t, http.MethodPut, "/v1/access/settings", on).want(t, status, on)
}

// changeAPassword signs the agent news in and changes their password.
func changeAPassword(t *testing.T, hosts []*host, status int) {
	t.Helper()
	const unkeyed = "Idempotency-Key: "
	n, link := hosts[0], secret.New()
	invited := n.do(t, http.MethodPost, "/v1/agents/news/invite", fmt.Sprintf(`{"secret_sha256":%q}`, secret.HexHash(link)))
	if invited.status != http.StatusOK { // the first release has no passwords
		invited.want(t, status, tooEarly)
		return
	}
	var session struct{ Secret string }
	set := n.do(t, http.MethodPost, "/v1/password", fmt.Sprintf(`{"secret":%q,"password":"twelve and more"}`, link), unkeyed)
	if err := json.Unmarshal(set.raw, &session); err != nil {
		t.Fatal(err)
	}
	want := `{"agent":"news"}`
	if status != http.StatusOK {
		want = tooEarly
	}
	n.do(t, http.MethodPost, "/v1/password/change", `{"current_password":"twelve and more","password":"thirteen and more"}`,
		unkeyed, "Authorization: Bearer "+session.Secret).want(t, status, want)
}

// pauseCalls has calls to other systems wait, and has them made again.
func pauseCalls(t *testing.T, hosts []*host, status int) {
	t.Helper()
	for _, call := range []struct{ path, want string }{{"pause", `{"paused":true}`}, {"resume", `{"paused":false,"since":null}`}} {
		done := hosts[0].do(t, http.MethodPost, "/v1/cluster/"+call.path, `{}`)
		if status != http.StatusOK {
			call.want = tooEarly
		}
		done.want(t, status, call.want)
	}
}

func connectAProvider(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	n.do(t, http.MethodPut, "/v1/inboxes/news", `{"name":"News"}`)
	made := n.do(t, http.MethodPut, "/v1/connectors/news", `{"name":"News","kind":"telegram","inbox":"news"}`)
	if status != http.StatusOK {
		made.want(t, status, tooEarly)
		return
	}
	made.want(t, http.StatusCreated, `{"id":"news"}`)
	proposeAsNode(t, hosts, fsm.NoteConnectors{Notes: []fsm.ConnectorNote{{ID: "news", Event: true}}})
	n.do(t, http.MethodDelete, "/v1/connectors/news", "").want(t, status, `{"id":"news"}`)
}

// tellOthers has another system told what happens, which no node may call, and ends that.
func tellOthers(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw" //nolint:gosec // the example of the Standard Webhooks
	put := n.do(t, http.MethodPut, "/v1/webhooks/news", fmt.Sprintf(`{"name":"News","url":"https://hooks.example.com/","off":true,"secret":%q}`, secret))
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		return
	}
	put.want(t, http.StatusCreated, `{"id":"news"}`)
	for _, path := range []string{"exchange", "test", "resend", "drop"} {
		n.do(t, http.MethodPost, "/v1/webhooks/news/"+path, `{}`).want(t, status, `{}`)
	}
	proposeAsNode(t, hosts, fsm.ReportDeliveries{})
	n.do(t, http.MethodDelete, "/v1/webhooks/news", "").want(t, status, `{"id":"news"}`)
}

// importFromADesk begins to take over what a help desk has open, which no node may call.
func importFromADesk(t *testing.T, hosts []*host, status int) {
	t.Helper()
	n := hosts[0]
	n.do(t, http.MethodPut, "/v1/inboxes/news", `{"name":"News"}`)
	made := n.do(t, http.MethodPut, "/v1/connectors/newsdesk", `{"name":"News","kind":"chatwoot","inbox":"news","settings":{"site":"https://desk.example.com","account":"3","assignments":"compare"}}`)
	if status != http.StatusOK {
		made.want(t, status, tooEarly)
		return
	}
	made.want(t, http.StatusCreated, `{"id":"newsdesk"}`)
	n.do(t, http.MethodPost, "/v1/connectors/newsdesk/import", `{"dry_run":true}`).want(t, status, `{"running":true}`)
	proposeAsNode(t, hosts, fsm.ImportConversation{Connector: "newsdesk", Remote: "51", From: store.Sender{Address: "+15550151"}, There: "7", Agent: "news", MintedContact: "newsdesk-51", MintedID: "newsdesk-51"},
		fsm.NoteImport{Connector: "newsdesk"},
		fsm.LinkConversation{Connector: "newsdesk", Remote: "52", Conversation: "newsdesk-51"},
		fsm.AwaitConversation{Connector: "newsdesk", Remote: "53", Customer: []store.Sender{{Address: "+15550153"}}},
		fsm.LookAtDesk{Connector: "newsdesk", Remote: "52", Assignee: "7"},
		fsm.NoteMirror{Connector: "newsdesk", Conversation: "newsdesk-51", Looked: true, There: "7", Agent: "news"},
		fsm.NoteHelpDesk{Connector: "newsdesk", Listed: true},
		fsm.FollowAvailability{Connector: "newsdesk", There: "7", Agent: "news", Status: "away"},
		fsm.FollowAvailability{Connector: "newsdesk", There: "7", Agent: "news", Status: "available"},
		fsm.PutCalendar{Agent: "news", Zone: "Europe/Berlin", Host: "calendar.example.com", Address: store.Sealed("none")},
		fsm.NoteCalendar{Agent: "news"})
	n.do(t, http.MethodDelete, "/v1/agents/news/calendar", "").want(t, status, `{"host":null}`)
	n.do(t, http.MethodDelete, "/v1/connectors/newsdesk/import", "").want(t, status, `{"stopped":true}`)
	n.do(t, http.MethodPost, "/v1/conversations/newsdesk-51/close", "").want(t, status, `{}`)
	n.do(t, http.MethodDelete, "/v1/connectors/newsdesk", "").want(t, status, `{"id":"newsdesk"}`)
}
