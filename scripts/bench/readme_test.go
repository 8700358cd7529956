package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// TestDocumentedBenchmarksExist is needed because go test passes when -bench matches nothing.
func TestDocumentedBenchmarksExist(t *testing.T) {
	read := func(path string) []byte {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	commands := regexp.MustCompile(`go test (\S+) .*-bench (\w+)`).FindAllStringSubmatch(string(read("README.md")), -1)
	if len(commands) == 0 {
		t.Fatal("README.md names no benchmark")
	}
	for _, command := range commands {
		files, err := filepath.Glob(filepath.Join("../..", command[1], "*_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		declaration := []byte("func Benchmark" + command[2] + "(")
		if !slices.ContainsFunc(files, func(file string) bool { return bytes.Contains(read(file), declaration) }) {
			t.Errorf("%s: the package has no such benchmark", command[0])
		}
	}
}
