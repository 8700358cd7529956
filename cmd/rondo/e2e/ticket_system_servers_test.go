package e2e

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/ports"
)

// A realTicketSystem is a server with one project and the users ana, ben, cho and dev. Its functions act as
// a person would, and share nothing with Rondo's descriptions. Tickets are numbered from 1.
type realTicketSystem struct {
	t           *testing.T
	dir         string
	port        int
	adminHeader http.Header

	project  string
	token    string // for Rondo, with only the permissions that the manual asks for
	pageSize int
	linkTo1  string // the path of the first ticket's page

	create        func()
	assign        func(ticket int, login string)
	close, delete func(ticket int)
	assigneeOf    func(ticket int) (login string)
	revokeCho     func()                     // makes the system reject cho as an assignee
	runPerl       func(script string) string // only in Request Tracker
}

func newRealTicketSystem(t *testing.T, program string) *realTicketSystem {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		skipWithNotice(t, program+" is not installed")
	}
	dir, err := os.MkdirTemp("", "rondo-tickets-") // another user cannot enter t.TempDir
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	return &realTicketSystem{t: t, dir: dir, port: ports.ReservePort(), adminHeader: http.Header{"Content-Type": {"application/json"}}}
}

func (s *realTicketSystem) host() string { return fmt.Sprint("127.0.0.1:", s.port) }

func (s *realTicketSystem) url() string { return "http://" + s.host() }

func (s *realTicketSystem) writeFile(name, text string) (path string) {
	path = filepath.Join(s.dir, name)
	must(s.t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func (s *realTicketSystem) run(env []string, command ...string) (stdout string) {
	s.t.Helper()
	p := startProcess(s.t, command[0], env, command[0], command[1:]...)
	if code := p.wait(s.t, 3*timeout); code != 0 {
		s.t.Fatalf("%v: exit code %d\n%s%s", command, code, p.stdout.String(), p.stderr.String())
	}
	return strings.TrimSpace(p.stdout.String())
}

// await is eventually for servers that take long to start, and that frequent requests would slow down.
func (s *realTicketSystem) await(what string, try func() error) {
	s.t.Helper()
	ticker := time.NewTicker(400 * time.Millisecond)
	defer ticker.Stop()
	deadline := time.Now().Add(2 * timeout)
	for err := try(); err != nil; err = try() {
		if now := <-ticker.C; now.After(deadline) {
			s.t.Fatalf("%s: %v", what, err)
		}
	}
}

func (s *realTicketSystem) serve(env []string, command ...string) {
	s.t.Helper()
	p := startProcess(s.t, command[0], env, command[0], command[1:]...)
	s.t.Cleanup(func() { // after SIGINT, Request Tracker would leave its worker running
		_ = p.cmd.Process.Signal(syscall.SIGTERM)
		p.wait(s.t, timeout)
	})
	s.await("the ticket system responds", func() error {
		response, err := http.Get(s.url() + "/robots.txt")
		if err != nil {
			return fmt.Errorf("%w\n%s", err, p.stderr.String())
		}
		return response.Body.Close()
	})
}

// request makes a request as the administrator.
func (s *realTicketSystem) request(method, path, body string) apiResponse {
	s.t.Helper()
	request, err := http.NewRequest(method, s.url()+path, strings.NewReader(body))
	must(s.t, err)
	request.Header = s.adminHeader
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	must(s.t, err)
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	must(s.t, err)
	if response.StatusCode > 299 {
		s.t.Fatalf("%s %s: %d %s", method, path, response.StatusCode, raw)
	}
	return apiResponse{status: response.StatusCode, raw: raw}
}

// textAt returns a string in the response to a GET request, or "".
func (s *realTicketSystem) textAt(path, field string) string {
	value, _ := lookupJSONPath(s.request("GET", path, "").decode(s.t), field)
	text, _ := value.(string)
	return text
}

const giteaConfig = `RUN_USER = %s
WORK_PATH = %s
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = %d
ROOT_URL = http://127.0.0.1:%[3]d/
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 20000
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
[api]
MAX_RESPONSE_ITEMS = %d
`

func startGitea(t *testing.T) *realTicketSystem {
	s := newRealTicketSystem(t, "gitea")
	s.project = "boss/support"
	s.pageSize = 6 // less than Rondo asks for
	s.linkTo1 = "/boss/support/issues/1"
	account, err := user.Current()
	must(t, err)
	launcher := []string{"gitea"}
	if os.Getuid() == 0 { // Gitea does not run as root, and may be installed where only root can read it
		account, err = user.Lookup("nobody")
		must(t, err)
		installed, _ := exec.LookPath("gitea")
		s.run(nil, "cp", installed, s.dir)
		launcher = []string{"setpriv", "--reuid", account.Uid, "--regid", account.Gid, "--clear-groups", filepath.Join(s.dir, "gitea")}
	}
	config := s.writeFile("app.ini", fmt.Sprintf(giteaConfig, account.Username, s.dir, s.port, s.pageSize))
	s.run(nil, "chown", "-R", account.Uid, s.dir)
	env := []string{"HOME=" + s.dir, "USER=" + account.Username}
	gitea := func(args string) []string {
		return slices.Concat([]string{"env", "-C", s.dir}, launcher, []string{"-c", config}, strings.Fields(args))
	}
	s.run(env, gitea("migrate")...)
	s.run(env, gitea("admin user create --admin --username boss --random-password --email boss@example.com --must-change-password=false")...)
	s.adminHeader.Set("Authorization", "token "+s.run(env, gitea("admin user generate-access-token -u boss --scopes all --raw")...))
	s.serve(env, gitea("web")...)

	const repository = "/api/v1/repos/boss/support"
	s.request("POST", "/api/v1/user/repos", `{"name":"support","private":true}`)
	for _, login := range []string{"ana", "ben", "cho", "dev", "rondo"} {
		const newUser = `{"username":%q,"email":"%[1]s@example.com","password":"test-password","must_change_password":false}`
		s.request("POST", "/api/v1/admin/users", fmt.Sprintf(newUser, login))
		s.request("PUT", repository+"/collaborators/"+login, `{"permission":"write"}`)
	}
	s.token = s.run(env, gitea("admin user generate-access-token -u rondo --scopes write:issue,read:repository --raw")...)

	path := func(ticket int) string { return fmt.Sprint(repository, "/issues/", ticket) }
	s.create = func() { s.request("POST", repository+"/issues", `{"title":"Printer on fire"}`) }
	s.assign = func(ticket int, login string) {
		s.request("PATCH", path(ticket), fmt.Sprintf(`{"assignees":%q}`, strings.Fields(login)))
	}
	s.close = func(ticket int) { s.request("PATCH", path(ticket), `{"state":"closed"}`) }
	s.delete = func(ticket int) { s.request("DELETE", path(ticket), "") }
	s.assigneeOf = func(ticket int) string { return s.textAt(path(ticket), "assignee.login") }
	s.revokeCho = func() { s.request("DELETE", repository+"/collaborators/cho", "") }
	return s
}

// redmineServer serves one request at a time, because SQLite fails concurrent writes. Debian's bundle has no web server.
const redmineServer = `$:.concat Dir["/usr/share/rubygems-integration/all/gems/webrick-*/lib"]
require "webrick"
Setting.rest_api_enabled = "1"
Setting.issue_group_assignment = "1"
Setting.notified_events = []
ActionMailer::Base.perform_deliveries = false
admin = User.find_by_login("admin")
admin.update_column(:must_change_passwd, false)
File.write(ENV["KEY_FILE"], admin.api_key)
Rack::Handler::WEBrick.run(Rack::Lock.new(Rails.application), Host: "127.0.0.1", Port: ENV["PORT"])
`

func startRedmine(t *testing.T) *realTicketSystem {
	s := newRealTicketSystem(t, "/usr/share/redmine/bin/rails")
	s.project = "support"
	s.pageSize = 25
	s.linkTo1 = "/issues/1"
	database := s.writeFile("redmine.db", readFile(t, "/var/lib/dbconfig-common/sqlite3/redmine/instances/default/redmine_default"))
	keyFile := filepath.Join(s.dir, "key")
	env := []string{"RAILS_ENV=production", "DATABASE_URL=sqlite3:" + database, "KEY_FILE=" + keyFile, fmt.Sprint("PORT=", s.port)}
	s.serve(env, "env", "-C", "/usr/share/redmine", "bin/rails", "runner", s.writeFile("server.rb", redmineServer))
	s.token = readFile(t, keyFile)
	s.adminHeader.Set("X-Redmine-API-Key", s.token)

	s.request("POST", "/projects.json", `{"project":{"name":"Support","identifier":"support"}}`)
	users, memberships := map[string]string{}, map[string]string{}
	for _, login := range []string{"ana", "ben", "cho", "dev"} {
		const newUser = `{"user":{"login":%q,"firstname":%[1]q,"lastname":"Agent","mail":"%[1]s@example.com","password":"test-password"}}`
		users[login] = fmt.Sprint(s.request("POST", "/users.json", fmt.Sprintf(newUser, login)).valueAt(t, "user.id"))
		developer := `{"membership":{"user_id":` + users[login] + `,"role_ids":[4]}}`
		memberships[login] = fmt.Sprint(s.request("POST", "/projects/support/memberships.json", developer).valueAt(t, "membership.id"))
	}
	users["helpdesk"] = fmt.Sprint(s.request("POST", "/groups.json", `{"group":{"name":"helpdesk"}}`).valueAt(t, "group.id"))
	s.request("POST", "/projects/support/memberships.json", `{"membership":{"user_id":`+users["helpdesk"]+`,"role_ids":[4]}}`)

	path := func(ticket int) string { return fmt.Sprint("/issues/", ticket, ".json") }
	s.create = func() {
		s.request("POST", "/issues.json", `{"issue":{"project_id":"support","subject":"Printer on fire"}}`)
	}
	s.assign = func(ticket int, login string) {
		s.request("PUT", path(ticket), `{"issue":{"assigned_to_id":"`+users[login]+`"}}`)
	}
	s.close = func(ticket int) { s.request("PUT", path(ticket), `{"issue":{"status_id":5}}`) }
	s.delete = func(ticket int) { s.request("DELETE", path(ticket), "") }
	s.assigneeOf = func(ticket int) string {
		return strings.TrimSuffix(s.textAt(path(ticket), "issue.assigned_to.name"), " Agent")
	}
	s.revokeCho = func() { s.request("DELETE", "/memberships/"+memberships["cho"]+".json", "") }
	return s
}

const requestTrackerConfig = `Set($rtname, 'desk'); Set($Organization, 'example.com'); Set($Timezone, 'America/New_York');
Set($DatabaseType, 'SQLite'); Set($DatabaseName, '%s/rt.db');
Set($WebDomain, '127.0.0.1'); Set($WebPort, %d);
Set($MailCommand, sub { 1 }); Set($LogToSyslog, undef); Set($BcryptCost, 4);
1;
`

// requestTrackerSetup prints the tokens of root and of rondo. Cho lacks the right to own tickets.
const requestTrackerSetup = `
my $queue = RT::Queue->new(RT->SystemUser);
$queue->Create(Name => "Help desk");
my %rights = (ana => ["OwnTicket"], ben => ["OwnTicket"], cho => [], dev => [],
	rondo => [qw(SeeQueue ShowTicket ModifyTicket ReassignTicket)]);
for my $name (sort keys %rights) {
	my $user = RT::User->new(RT->SystemUser);
	$user->Create(Name => $name, EmailAddress => ucfirst($name) . '@example.com', Privileged => 1, Timezone => "UTC");
	$user->PrincipalObj->GrantRight(Right => $_, Object => $queue) for @{$rights{$name}};
}
for my $name (qw(root rondo)) {
	my $user = RT::User->new(RT->SystemUser);
	$user->Load($name);
	print((RT::AuthToken->new(RT->SystemUser)->Create(Owner => $user->Id, Description => "test"))[2], "\n");
}`

func startRequestTracker(t *testing.T) *realTicketSystem {
	const server = "/usr/share/request-tracker5/libexec/rt-server"
	s := newRealTicketSystem(t, server)
	s.project = "Help desk"
	s.pageSize = 50
	s.linkTo1 = "/Ticket/Display.html?id=1"
	config := s.writeFile("site.pm", fmt.Sprintf(requestTrackerConfig, s.dir, s.port))
	env := []string{"RT_SITE_CONFIG=" + config, "RT_SITE_CONFIG_DIR=" + t.TempDir()}
	password := s.writeFile("password", "test-password\n")
	s.run(env, "/usr/sbin/rt-setup-database-5", "--action", "init", "--dba-password", "", "--root-password-file", password)
	s.runPerl = func(script string) string {
		return s.run(env, "perl", "-I/usr/share/request-tracker5/lib", "-MRT=-init", "-e", script)
	}
	tokens := strings.Fields(s.runPerl(requestTrackerSetup))
	s.adminHeader.Set("Authorization", "token "+tokens[0])
	s.token = tokens[1]
	s.serve(env, server, "--server", "Starlet", "--max-workers", "1", "--host", "127.0.0.1", "--port", fmt.Sprint(s.port))

	path := func(ticket int) string { return fmt.Sprint("/REST/2.0/ticket/", ticket) }
	s.create = func() {
		s.request("POST", "/REST/2.0/ticket", `{"Queue":"Help desk","Subject":"Printer on fire","Requestor":"kim@customer.example"}`)
	}
	s.assign = func(ticket int, login string) {
		s.request("PUT", path(ticket), `{"Owner":"`+cmp.Or(login, "Nobody")+`"}`)
	}
	s.close = func(ticket int) { s.request("PUT", path(ticket), `{"Status":"resolved"}`) }
	s.delete = func(ticket int) { s.request("DELETE", path(ticket), "") }
	s.assigneeOf = func(ticket int) string { return strings.TrimPrefix(s.textAt(path(ticket), "Owner.id"), "Nobody") }
	s.revokeCho = func() {}
	return s
}
