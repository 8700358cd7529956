package server

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster"
)

// TestJudgeHost: what is measured is judged by the thresholds that monitoring.md states.
func TestJudgeHost(t *testing.T) {
	c := Defaults()
	c.HTTP.MaxConnections = 4096
	if need := FilesNeeded(&c); need != 6400 {
		t.Errorf("4096 connections need %d files, want 6400", need)
	}
	const mib = 1 << 20
	for _, judged := range []struct {
		name      string
		got, want bool
	}{
		{"a disk that takes 24 ms", isSlow(24 * time.Millisecond), false},
		{"a disk that takes 50 ms", isSlow(50 * time.Millisecond), true},
		{"enough files", fewFiles(6400, 6400), false},
		{"one too few", fewFiles(6400, 6399), true},
		{"enough memory", littleMemory(1628*mib, 1000*mib), false},
		{"little memory", littleMemory(1627*mib, 1000*mib), true},
		{"memory that nobody knows", littleMemory(0, 1000*mib), false},
		{"alone", isAlone([]cluster.NodeStatus{{Leader: true}}), true},
		{"alone and led by nobody", isAlone([]cluster.NodeStatus{{}}), false},
		{"two", isAlone([]cluster.NodeStatus{{Leader: true}, {}}), false},
	} {
		if judged.got != judged.want {
			t.Errorf("%s: %t, want %t", judged.name, judged.got, judged.want)
		}
	}
}

func TestMeasureSync(t *testing.T) {
	dir := t.TempDir()
	if took, err := measureSync(dir); err != nil || took <= 0 {
		t.Errorf("%s %v", took, err)
	}
	if _, err := measureSync(dir + "/none"); err == nil {
		t.Error("a directory that is not there was measured")
	}
}

// TestLastLines: the end of the log is kept, by whole lines, and no more than there is room for.
func TestLastLines(t *testing.T) {
	var l lastLines
	line := strings.Repeat("a", 99) + "\n"
	if _, err := l.Write([]byte("first\n")); err != nil || string(l.text()) != "first\n" {
		t.Errorf("%q %v", l.text(), err)
	}
	for range keptLogBytes / 50 {
		if _, err := l.Write([]byte(line)); err != nil {
			t.Fatal(err)
		}
	}
	_, _ = l.Write([]byte("last\n"))
	text := l.text()
	if len(text) > keptLogBytes || len(text) < keptLogBytes-200 || !bytes.HasSuffix(text, []byte(line+"last\n")) || !bytes.HasPrefix(text, []byte(line)) {
		t.Errorf("%d bytes, from %.20q to %q", len(text), text, text[len(text)-20:])
	}
}
