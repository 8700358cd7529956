package tls

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func runCommand(t *testing.T, args ...string) (output string, err error) {
	t.Helper()
	cmd := Command()
	var out bytes.Buffer
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SetArgs(args)
	err = cmd.Execute()
	return out.String(), err
}

func mustRun(t *testing.T, args ...string) string {
	t.Helper()
	output, err := runCommand(t, args...)
	if err != nil {
		t.Fatalf("rondo tls %v: %v", args, err)
	}
	return output
}

// TestCertificates checks that each certificate is valid for its purpose and for nothing else.
func TestCertificates(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	at := func(name string) string { return filepath.Join(dir, name) }
	if output := mustRun(t, "ca", "--dir", dir); !strings.Contains(output, "rondo tls node n1 --host 10.0.0.1 --dir "+dir) {
		t.Errorf("it does not say the next step:\n%s", output)
	}
	output := mustRun(t, "node", "n1", "--host", "10.0.0.1", "--host", "n1.example.com", "--dir", dir)
	for _, line := range []string{"n1, n1.example.com, localhost, 10.0.0.1, 127.0.0.1, ::1", "[http]\ntls_cert = \"" + at("n1.crt"), "tls_ca = \"" + at("ca.crt")} {
		if !strings.Contains(output, line) {
			t.Errorf("it does not say %q:\n%s", line, output)
		}
	}
	mustRun(t, "client", "ana", "--dir", dir)

	roots := x509.NewCertPool()
	ca, err := os.ReadFile(at("ca.crt"))
	if err != nil || !roots.AppendCertsFromPEM(ca) {
		t.Fatalf("ca.crt: %v", err)
	}
	for _, c := range []struct {
		name, host string
		usage      x509.ExtKeyUsage
		in         time.Duration
		good       bool
	}{
		{"n1", "n1", x509.ExtKeyUsageServerAuth, 0, true},
		{"n1", "10.0.0.1", x509.ExtKeyUsageServerAuth, 0, true},
		{"n1", "localhost", x509.ExtKeyUsageServerAuth, 0, true},
		{"n1", "n2", x509.ExtKeyUsageServerAuth, 0, false},
		{"n1", "", x509.ExtKeyUsageClientAuth, 364 * 24 * time.Hour, true},
		{"n1", "", x509.ExtKeyUsageClientAuth, 367 * 24 * time.Hour, false},
		{"ana", "", x509.ExtKeyUsageClientAuth, 0, true},
		{"ana", "", x509.ExtKeyUsageServerAuth, 0, false},
	} {
		pair, err := tls.LoadX509KeyPair(at(c.name+".crt"), at(c.name+".key"))
		if err != nil {
			t.Fatal(err)
		}
		_, err = pair.Leaf.Verify(x509.VerifyOptions{DNSName: c.host, Roots: roots, KeyUsages: []x509.ExtKeyUsage{c.usage}, CurrentTime: time.Now().Add(c.in)})
		if (err == nil) != c.good {
			t.Errorf("%+v: %v", c, err)
		}
	}
	files, err := filepath.Glob(at("*"))
	if err != nil || len(files) != 6 {
		t.Errorf("there are %v (%v)", files, err)
	}
	for _, file := range files {
		info, err := os.Stat(file)
		if want := map[string]fs.FileMode{".key": 0o600, ".crt": 0o644}[filepath.Ext(file)]; err != nil || info.Mode().Perm() != want {
			t.Errorf("%s has mode %v, want %v (%v)", file, info.Mode(), want, err)
		}
	}
}

// TestExistingFilesAreNotOverwritten covers a repeated command and a name that is already taken.
func TestExistingFilesAreNotOverwritten(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"node", "n1"}, "create them with rondo tls ca"},
		{[]string{"ca"}, ""},
		{[]string{"ca"}, "ca.crt exists: choose another --dir, or replace it with --force"},
		{[]string{"node", "n1"}, ""},
		{[]string{"client", "n1"}, "n1.crt exists"},
		{[]string{"node", "n1", "--force"}, ""},
		{[]string{"node", "ca", "--force"}, "reserved for the CA's files"},
		{[]string{"node", "../n1", "--force"}, "is not a valid file name"},
		{[]string{"node", "", "--force"}, "is not a valid file name"},
		{[]string{"node", "n2", "--host", "https://n2:4600"}, "without a port"},
		{[]string{"node", "n2", "--host", "10.0.0.1:4600"}, "without a port"},
	} {
		before := dirContents(t, dir)
		_, err := runCommand(t, append(c.args, "--dir", dir)...)
		if c.want == "" {
			if err != nil {
				t.Fatalf("%v: %v", c.args, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v\nwant: %s", c.args, err, c.want)
		}
		if dirContents(t, dir) != before {
			t.Errorf("%v has changed something", c.args)
		}
	}
}

func dirContents(t *testing.T, dir string) string {
	t.Helper()
	var all strings.Builder
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		data, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all.WriteString(file.Name() + "\n" + string(data))
	}
	return all.String()
}
