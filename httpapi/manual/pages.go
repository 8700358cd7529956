package manual

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"regexp"
	"strings"
	"sync"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

//go:embed *.md images manual.css layout.html synonyms.txt topics.txt
var files embed.FS

// embedded renders the manual on first use, because many nodes never serve it.
var embedded = sync.OnceValues(func() (*manual, error) { return load(files) })

// A manual is the rendered pages and their search index.
type manual struct {
	files    fs.FS
	layout   *template.Template
	pages    map[string]*page // by file name without .md
	groups   []navigationGroup
	sections []*section
	synonyms []synonym

	// searching limits searches to one CPU, because they need no sign-in and share the node with Raft.
	searching sync.Mutex
}

type page struct {
	Name, Title string
	Headings    []link
	Body        template.HTML
}

// A navigationGroup is one heading of index.md and the pages listed under it.
type navigationGroup struct {
	Title string
	Pages []link
}

type link struct{ Text, URL string }

func load(files fs.FS) (*manual, error) {
	layout, err := template.ParseFS(files, "layout.html")
	if err != nil {
		return nil, err
	}
	m := &manual{files: files, layout: layout, pages: map[string]*page{}}
	// The Content Security Policy forbids style attributes, which goldmark would use for alignment.
	markdown := goldmark.New(goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))))
	names, _ := fs.Glob(files, "*.md") // the pattern is valid
	stems := stemmer{}
	for _, name := range names {
		source, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		p := &page{Name: servedURL(name)}
		document := markdown.Parser().Parse(text.NewReader(source))
		rewriteLinks(document)
		if p.Name == "index" {
			m.groups = parseNavigation(document, source)
		}
		m.sections = append(m.sections, p.buildOutline(document, source, stems)...)
		var body bytes.Buffer
		if err := markdown.Renderer().Render(&body, source, document); err != nil {
			return nil, fmt.Errorf("render %s: %w", name, err)
		}
		p.Body = template.HTML(addScrolling(body.String())) // goldmark omits raw HTML
		m.pages[p.Name] = p
	}
	if err := m.loadVocabulary(stems); err != nil {
		return nil, err
	}
	return m, nil
}

// servedURL converts a link between Markdown files to a link between served pages.
func servedURL(target string) string {
	if strings.Contains(target, ":") {
		return target
	}
	return strings.Replace(target, ".md", "", 1)
}

// walk calls visit for root and its descendants, in document order.
func walk(root ast.Node, visit func(ast.Node)) {
	visit(root)
	for child := root.FirstChild(); child != nil; child = child.NextSibling() {
		walk(child, visit)
	}
}

func rewriteLinks(document ast.Node) {
	walk(document, func(n ast.Node) {
		if l, ok := n.(*ast.Link); ok {
			l.Destination = []byte(servedURL(string(l.Destination)))
		}
	})
}

// parseNavigation reads the navigation from the index: the link that starts each list item, by heading.
func parseNavigation(index ast.Node, source []byte) (groups []navigationGroup) {
	walk(index, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Heading:
			if n.Level == 2 {
				groups = append(groups, navigationGroup{Title: plainText(n, source)})
			}
		case *ast.Link:
			if len(groups) > 0 && n.PreviousSibling() == nil && n.Parent().Parent().Kind() == ast.KindListItem {
				last := &groups[len(groups)-1]
				last.Pages = append(last.Pages, link{plainText(n, source), string(n.Destination)})
			}
		}
	})
	return groups
}

var notInAnchor = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)

// buildOutline gives each heading the anchor that GitHub gives it, sets the title and headings of
// p, and returns its sections for the search.
func (p *page) buildOutline(document ast.Node, source []byte, stems stemmer) (sections []*section) {
	used := map[string]int{}
	walk(document, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Heading:
			title := plainText(n, source)
			anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
			if used[anchor]++; used[anchor] > 1 {
				anchor = fmt.Sprintf("%s-%d", anchor, used[anchor]-1)
			}
			n.SetAttributeString("id", anchor)
			switch n.Level {
			case 1:
				p.Title = title
			case 2:
				p.Headings = append(p.Headings, link{title, "#" + anchor})
			}
			sections = append(sections, &section{page: p, anchor: anchor, heading: stems.passage(title), title: stems.terms(p.Title)})
		default:
			if len(sections) > 0 && isPassage(n) {
				sections[len(sections)-1].add(stems.passage(plainText(n, source)))
			}
		}
	})
	return sections
}

// plainText returns the text of a node without markup, on one line.
func plainText(root ast.Node, source []byte) string {
	var b strings.Builder
	walk(root, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Text:
			b.Write(n.Value(source))
			if n.SoftLineBreak() {
				b.WriteByte(' ')
			}
		case *ast.AutoLink:
			b.Write(n.URL(source))
		case *ast.FencedCodeBlock:
			b.Write(n.Lines().Value(source))
		default:
			if isTableCell(n) && n.PreviousSibling() != nil && n.HasChildren() {
				b.WriteString(" · ")
			}
		}
	})
	return strings.Join(strings.Fields(b.String()), " ")
}

// addScrolling lets wide tables and code scroll, also by keyboard.
func addScrolling(body string) string {
	return strings.NewReplacer("<table>", `<div class="table" tabindex="0"><table>`, "</table>", "</table></div>", "<pre>", `<pre tabindex="0">`).Replace(body)
}
