package main

import (
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var (
	// A mention ends with its code span, sentence or shell command.
	mentionEndPattern = regexp.MustCompile("[`\n|;()#&]|[,.:](\\s|$)|\\brondo ")
	mentionPattern    = regexp.MustCompile("(?m)(^|[\\s`\"'(>])rondo ")
	codeSpanPattern   = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
	flagPattern       = regexp.MustCompile(`(?:^|\s)--([a-z][a-z0-9-]*)`)
	wordPattern       = regexp.MustCompile(`^[a-z][a-z-]*$`)
)

// foreignFlags are the flags of other programs that the manual names on their own.
var foreignFlags = []string{"cascade", "data-binary", "json", "now", "server-side"}

const notShown = " is not shown in the help"

// checkMention returns the problem with the text that follows the word rondo, or "". In code, a word after a
// command group must be a command. In prose, it may continue the sentence.
func checkMention(root *cobra.Command, text string, isCode bool) string {
	cmd := root
	for word := range strings.FieldsSeq(text) {
		word = strings.TrimRight(word, `"'`)
		sub, _, _ := cmd.Find([]string{word})
		if sub == cmd {
			if isCode && cmd.HasAvailableSubCommands() && wordPattern.MatchString(word) {
				return word + " is not a command"
			}
			break
		}
		if sub.Hidden || sub.Name() != word {
			return word + notShown
		}
		cmd = sub
	}
	if !isCode && cmd.HasAvailableSubCommands() { // the rest of the command may be computed
		return ""
	}
	server, _, _ := root.Find([]string{"server"})
	for _, match := range flagPattern.FindAllStringSubmatch(text, -1) {
		switch flag := cmd.Flag(match[1]); {
		case flag == nil:
			return fmt.Sprintf("%s has no flag --%s", cmd.CommandPath(), match[1])
		case flag.Hidden && server.Flag(flag.Name) == nil: // offline commands take the server's flags without repeating them
			return "--" + flag.Name + notShown
		}
	}
	return ""
}

type mentionChecker struct {
	root     *cobra.Command
	flags    map[string]bool // whether any help shows the flag
	checked  int
	problems []string
}

func newMentionChecker() *mentionChecker {
	c := &mentionChecker{root: rootCommand(), flags: map[string]bool{}}
	c.root.InitDefaultHelpCmd()
	c.root.InitDefaultCompletionCmd()
	c.root.InitDefaultVersionFlag()
	for _, cmd := range append(listVisibleCommands(c.root), c.root) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) { c.flags[flag.Name] = c.flags[flag.Name] || !flag.Hidden })
	}
	return c
}

func (c *mentionChecker) record(text, problem string) {
	c.checked++
	if problem != "" {
		c.problems = append(c.problems, text+": "+problem)
	}
}

func (c *mentionChecker) checkText(text string, isCode bool) {
	text = strings.ReplaceAll(text, "\\\n", " ")
	for _, at := range mentionPattern.FindAllStringIndex(text, -1) {
		mention := mentionEndPattern.Split(text[at[1]:], 2)[0]
		before := text[strings.LastIndex(text[:at[1]], "\n")+1 : at[1]-len("rondo ")]
		startsCommand := slices.Contains([]string{"", "$", "sudo", "$ sudo"}, strings.TrimSpace(before)) // unlike chown rondo data
		c.record(mention, checkMention(c.root, mention, isCode && startsCommand))
	}
}

// checkPage checks code blocks, and spans such as `rondo team set`, `team set --name` and `--name`.
func (c *mentionChecker) checkPage(page string) {
	for _, span := range codeSpanPattern.FindAllString(page, -1) {
		code := strings.Trim(span, "`")
		if strings.HasPrefix(span, "```") {
			c.checkText(code, true)
			continue
		}
		code = strings.Join(strings.Fields(code), " ")
		switch {
		case strings.HasPrefix(code, "--"):
			c.checkLoneFlags(code)
		case strings.Contains(code, "rondo "):
			c.checkText(code, true)
		case strings.Contains(code, " "):
			c.record(code, checkMention(c.root, code, false))
		}
	}
}

func (c *mentionChecker) checkLoneFlags(code string) {
	for _, match := range flagPattern.FindAllStringSubmatch(code, -1) {
		switch isShown, exists := c.flags[match[1]]; {
		case isShown || slices.Contains(foreignFlags, match[1]):
		case exists:
			c.record(code, "--"+match[1]+notShown)
		default:
			c.record(code, "no command has --"+match[1]+"; if another program does, add it to foreignFlags")
		}
	}
}

func (c *mentionChecker) checkGoStrings(source []byte) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if text, err := strconv.Unquote(literal); err == nil {
			c.checkText(text, false)
		}
	}
}

// walkSources skips the paths that .gitignore names from the root, because an earlier build may have left outdated files there.
func walkSources(checkout fs.FS, visit func(name string, entry fs.DirEntry) error) error {
	gitignore, err := fs.ReadFile(checkout, ".gitignore")
	if err != nil {
		return err
	}
	patterns := strings.Split(string(gitignore), "\n")
	return fs.WalkDir(checkout, ".", func(name string, entry fs.DirEntry, err error) error {
		isIgnored := slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, _ := path.Match(strings.TrimSuffix(pattern, "/"), "/"+name)
			return matches
		})
		switch {
		case err != nil:
			return err
		case !isIgnored:
			return visit(name, entry)
		case entry.IsDir():
			return fs.SkipDir
		}
		return nil
	})
}

func TestWalkSourcesSkipsIgnoredFiles(t *testing.T) {
	checkout := fstest.MapFS{".gitignore": {Data: []byte("/a/schema.ts\n/bin/\n")}, "a/schema.ts": {}, "a/text.ts": {}, "bin/old.md": {}}
	var names []string
	err := walkSources(checkout, func(name string, _ fs.DirEntry) error {
		names = append(names, name)
		return nil
	})
	if err != nil || !slices.Equal(names, []string{".", ".gitignore", "a", "a/text.ts"}) {
		t.Errorf("visited %q: %v", names, err)
	}
}

// TestTextsNameOnlyCommandsThatHelpShows covers the manual, the messages, the console and the deployment files.
func TestTextsNameOnlyCommandsThatHelpShows(t *testing.T) {
	c, checkout := newMentionChecker(), os.DirFS("../..")
	err := walkSources(checkout, func(name string, entry fs.DirEntry) error {
		if entry.IsDir() && slices.Contains([]string{".git", "node_modules", "dist", "test", "testdata", "scripts"}, entry.Name()) {
			return fs.SkipDir
		}
		if !slices.Contains(strings.Fields(".md .go .ts .tsx .html .yaml .yml .txt"), path.Ext(name)) || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		content, err := fs.ReadFile(checkout, name)
		c.problems = nil
		switch {
		case name == "README.md", path.Dir(name) == "httpapi/manual" && path.Ext(name) == ".md":
			c.checkPage(string(content))
		case !strings.Contains(string(content), "rondo "):
		case path.Ext(name) == ".go":
			c.checkGoStrings(content)
		default:
			c.checkText(string(content), false)
		}
		for _, problem := range c.problems {
			t.Errorf("%s: %s", name, problem)
		}
		return err
	})
	if err != nil || c.checked < 1000 {
		t.Errorf("checked %d mentions: %v", c.checked, err)
	}
}

func TestMentionCheckerFindsMistakes(t *testing.T) {
	c := newMentionChecker()
	for _, page := range []string{
		"Run `rondo agent unplann ana`.", "Run `sudo rondo\ntokn list`.", "`rondo presence unplan`", "`webhook ls`",
		"`rondo team set a --mode x`", "`team set --mode`", "`--no-such-flag 5`", "`--assign-forms`", "`rondo verify --key k`",
		"```sh\nrondo team set a \\\n  --mode x\n```",
	} {
		c.problems = nil
		c.checkPage(page)
		if len(c.problems) != 1 {
			t.Errorf("%q has the problems %q, want one", page, c.problems)
		}
	}
}
