package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestReportOfRealRuns uses the events of a real go test on small modules that pass, fail and break in every
// way a package can.
func TestReportOfRealRuns(t *testing.T) {
	tier.Require(t, tier.All)
	for _, c := range []struct {
		name    string
		source  string
		args    []string // arguments of testreport
		ok      bool
		closing string
		want    []string
		not     []string
	}{
		{
			name: "pass", source: `func TestA(t *testing.T) { t.Log("quiet"); t.Run("sub", func(t *testing.T) {}) }`,
			ok: true, closing: "2 passed, 0 failed, 0 skipped", want: []string{"ok   example/a "}, not: []string{"quiet"},
		},
		{
			name: "fail", source: `func TestA(t *testing.T) { t.Run("sub", func(t *testing.T) { t.Error("the cause") }) }; func TestB(t *testing.T) { t.Log("quiet") }`,
			closing: "1 passed, 2 failed, 0 skipped", want: []string{"FAIL example/a ", "the cause", "--- FAIL: TestA/sub"}, not: []string{"quiet"},
		},
		{
			name:    "cause before logs",
			source:  `func TestA(t *testing.T) { t.Log("before"); t.Error("the cause"); t.Error("an effect"); t.Log("after") }`,
			closing: "0 passed, 1 failed, 0 skipped", want: []string{"\nfailed:\n  example/a TestA: ", "the cause\n\n0 passed"},
		},
		{
			name: "skip", source: `func TestA(t *testing.T) { t.Skip("no disk") }`,
			ok: true, closing: "0 passed, 0 failed, 1 skipped", want: []string{"example/a TestA: ", "no disk"},
		},
		{
			name: "skips by reason", source: `func TestA(t *testing.T) { t.Skip("no disk") }
func TestB(t *testing.T) { t.Skip("no disk") }
func TestC(t *testing.T) { t.Skip("no network") }`,
			ok: true, closing: "0 passed, 0 failed, 3 skipped", want: []string{"  2 tests: no disk\n", "  example/a TestC: no network\n"}, not: []string{"TestA"},
		},
		{
			name: "skip in strict mode", source: `func TestA(t *testing.T) { t.Skip("no disk") }`, args: []string{"-strict"},
			closing: "0 passed, 0 failed, 1 skipped", want: []string{"no disk", "strict:"},
		},
		{
			name: "part left out", source: `func TestA(t *testing.T) { fmt.Println("SKIPPED: no log file") }`,
			ok: true, closing: "1 passed, 0 failed, 1 skipped", want: []string{"TestA: no log file"},
		},
		{
			name: "all left out", source: `func TestMain(m *testing.M) { fmt.Println("SKIPPED: no network") }`, args: []string{"-strict"},
			closing: "0 passed, 0 failed, 1 skipped", want: []string{"example/a: no network"},
		},
		{
			name: "does not build", source: `func TestA(t *testing.T) { nothing() }`,
			closing: "0 passed, 1 failed, 0 skipped", want: []string{"undefined: nothing"},
		},
		{
			name: "panic", source: `func TestA(t *testing.T) { panic("the cause") }`,
			closing: "0 passed, 1 failed, 0 skipped", want: []string{"the cause"},
		},
		{
			name: "exit", source: `func TestA(t *testing.T) { fmt.Println("the cause"); os.Exit(3) }`,
			closing: "0 passed, 1 failed, 0 skipped", want: []string{"the cause"},
		},
		{
			name: "no tests", source: ``, ok: true, closing: "0 passed, 0 failed, 0 skipped", want: []string{"(no tests)"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var out strings.Builder
			ok, err := run(c.args, strings.NewReader(goTestEvents(t, c.source)), &out)
			if err != nil {
				t.Fatal(err)
			}
			text := out.String()
			if ok != c.ok {
				t.Errorf("ok = %v in\n%s", ok, text)
			}
			if !strings.HasSuffix(text, "\n"+c.closing+"\n") {
				t.Errorf("the closing line is not %q in\n%s", c.closing, text)
			}
			for _, want := range c.want {
				if !strings.Contains(text, want) {
					t.Errorf("no %q in\n%s", want, text)
				}
			}
			for _, not := range c.not {
				if strings.Contains(text, not) {
					t.Errorf("%q in\n%s", not, text)
				}
			}
		})
	}
}

// goTestEvents runs go test -json on a package with the given source.
func goTestEvents(t *testing.T, body string) string {
	t.Helper()
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module example/a\n\ngo 1.27\n")
	write("a.go", "package a\n")
	if body != "" {
		write("a_test.go", "package a\n\nimport (\n\t\"fmt\"\n\t\"os\"\n\t\"testing\"\n)\n\nvar _, _ = fmt.Println, os.Exit\n\n"+body+"\n")
	}
	cmd := exec.CommandContext(t.Context(), "go", "test", "-json", "-vet=off", "-count=1", ".")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=off", "GOFLAGS=")
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return string(out)
}

func TestReportOfBrokenRuns(t *testing.T) {
	for _, c := range []struct{ name, events, closing, want string }{
		{"nothing", "", "0 passed, 1 failed, 0 skipped", "no package"},
		{"go's own words", "go: no such module\n", "0 passed, 1 failed, 0 skipped", "go: no such module"},
		{"cut off", `{"Action":"run","Package":"p","Test":"TestA"}` + "\n" + `{"Action":"pass","Package":"p","Test":"TestA"}`,
			"1 passed, 1 failed, 0 skipped", "ended before the package did"},
		{"a test cut off", `{"Action":"run","Package":"p","Test":"TestA"}` + "\n", "0 passed, 1 failed, 0 skipped", "did not end"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var out strings.Builder
			ok, err := run(nil, strings.NewReader(c.events), &out)
			if err != nil || ok {
				t.Errorf("ok %v, error %v", ok, err)
			}
			if !strings.HasSuffix(out.String(), "\n"+c.closing+"\n") || !strings.Contains(out.String(), c.want) {
				t.Errorf("want %q and %q in\n%s", c.want, c.closing, out.String())
			}
		})
	}
}

// TestReportOfRaceDetectorCrash checks that a package fails if the race detector's own assertion aborts it.
func TestReportOfRaceDetectorCrash(t *testing.T) {
	const events = `{"Action":"run","Package":"p","Test":"TestA"}
{"Action":"output","Package":"p","Test":"TestA","Output":"ThreadSanitizer: CHECK failed: tsan_rtl.cpp:346\n"}
{"Action":"fail","Package":"p"}
`
	var out strings.Builder
	ok, err := run(nil, strings.NewReader(events), &out)
	if err != nil || ok || !strings.Contains(out.String(), "CHECK failed") || !strings.HasSuffix(out.String(), "\n0 passed, 1 failed, 0 skipped\n") {
		t.Errorf("ok %v, error %v:\n%s", ok, err, out.String())
	}
}

func TestReportOfBrokenInput(t *testing.T) {
	cause := errors.New("the cause")
	if _, err := run(nil, iotest.ErrReader(cause), &strings.Builder{}); !errors.Is(err, cause) {
		t.Errorf("error %v, want %v", err, cause)
	}
	if _, err := run([]string{"more"}, strings.NewReader(""), &strings.Builder{}); err == nil {
		t.Error("an argument was accepted")
	}
}

func TestSlowestTests(t *testing.T) {
	const events = `{"Action":"pass","Package":"p","Test":"TestQuick","Elapsed":1}
{"Action":"pass","Package":"p","Test":"TestSlow/part","Elapsed":29}
{"Action":"pass","Package":"p","Test":"TestSlow","Elapsed":30}
{"Action":"pass","Package":"p","Test":"TestMiddle","Elapsed":4.5}
{"Action":"pass","Package":"p","Elapsed":36}
`
	var out strings.Builder
	if ok, err := run([]string{"-slowest", "2"}, strings.NewReader(events), &out); !ok || err != nil {
		t.Fatal(ok, err, out.String())
	}
	const want = "== the 2 slowest tests\n   30.0s p TestSlow\n    4.5s p TestMiddle\n"
	if got := out.String(); !strings.Contains(got, want) || strings.Contains(got, "TestQuick") || !strings.HasSuffix(got, "4 passed, 0 failed, 0 skipped\n") {
		t.Errorf("got:\n%s\nwant it to contain:\n%s", got, want)
	}
}

func TestSuitesCanTestOnePackageAtOnce(t *testing.T) {
	const events = `{"Suite":"seeds","Action":"fail","Package":"p","Test":"TestA"}
{"Suite":"dates","Action":"pass","Package":"p","Test":"TestA"}
{"Suite":"dates","Action":"pass","Package":"p"}
{"Suite":"seeds","Action":"fail","Package":"p"}
`
	var out strings.Builder
	if _, err := run(nil, strings.NewReader(events), &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"ok   p", "FAIL p", "1 passed, 1 failed, 0 skipped"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, out.String())
		}
	}
}

func TestSummaryGivesEachSuitesCPUTime(t *testing.T) {
	const events = `{"Action":"pass","Package":"a"}
{"Suite":"lint","Action":"suite","Elapsed":9,"UserSeconds":14,"SystemSeconds":2}
{"Suite":"race","Action":"suite","Elapsed":9000,"UserSeconds":8000,"SystemSeconds":1}
`
	var out strings.Builder
	ok, err := run(nil, strings.NewReader(events), &out)
	if !ok || err != nil {
		t.Errorf("a slow suite fails the run: %v", err)
	}
	got := strings.Join(strings.Fields(out.String()), " ")
	if want := "lint 16 9 race 8001 9000 total 8017 0 passed"; !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}
