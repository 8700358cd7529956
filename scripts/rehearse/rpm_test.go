package rehearse

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestRPM checks that the rpm has the same files and scripts as the deb, which TestInstall
// covers.
func TestRPM(t *testing.T) {
	tier.Require(t, tier.All)
	if _, err := exec.LookPath("rpm"); err != nil {
		skipUnlessStrict(t, "rpm is not installed")
	}
	rpm, deb := builtPackage(t, "*.rpm"), builtPackage(t, "*.deb")
	// Paths that differ between deb and rpm.
	own := strings.NewReplacer("/usr/share/rondo/rondo.toml", "/etc/rondo/rondo.toml", "/zsh/vendor-completions/", "/zsh/site-functions/")
	var want []string
	for line := range strings.Lines(runTool(t, nil, "dpkg-deb", "--contents", deb)) {
		if fields := strings.Fields(line); !strings.HasSuffix(line, "/\n") {
			want = append(want, own.Replace(strings.TrimPrefix(fields[5], ".")))
		}
	}
	slices.Sort(want)
	var got []string
	for line := range strings.Lines(runTool(t, nil, "rpm", "--query", "--package", "--queryformat", "[%{FILEMODES:perms} %{FILENAMES}\n]", rpm)) {
		if !strings.HasPrefix(line, "d") {
			got = append(got, strings.Fields(line)[1])
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the rpm has\n%s\nand the deb\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for query, wantText := range map[string]string{
		"--requires": "shadow-utils", "--configfiles": "/etc/rondo/rondo.toml", "--scripts": "useradd --system",
		"--queryformat=[%{FILENAMES} %{FILEFLAGS:fflags} %{FILEMODES:perms} %{FILEGROUPNAME}\n]": "/etc/rondo/rondo.toml cn -rw-r----- rondo",
	} {
		if output := runTool(t, nil, "rpm", "--query", "--package", query, rpm); !strings.Contains(output, wantText) {
			t.Errorf("rpm %s does not say %q:\n%s", query, wantText, output)
		}
	}
}
