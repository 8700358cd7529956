// Package console embeds the built web console (the files in dist) for nodes to serve. It does
// not depend on the API.
//
// The TypeScript sources are in the same directory; see scripts/README.md. dist is committed so that
// building Rondo requires only Go.
package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"io/fs"
	"path"
	"sync"
)

//go:embed dist
var distFS embed.FS

// A File is a static file of the console. Callers must not modify it.
type File struct {
	ContentType string // media type
	ETag        string // content hash, for the ETag
	Content     []byte
	Gzip        []byte // Text, compressed
}

// contentTypes maps file extensions to media types.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".svg":  "image/svg+xml",
}

// files loads and compresses the files on first use, because many nodes never serve the console.
var files = sync.OnceValue(func() map[string]File {
	all := map[string]File{}
	_ = fs.WalkDir(distFS, "dist", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := distFS.ReadFile(name)
		if err == nil {
			all[name[len("dist/"):]] = newFile(name, text)
		}
		return err
	})
	return all
})

func newFile(name string, text []byte) File {
	sum := sha256.Sum256(text)
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	_, _ = w.Write(text)                                       // writing to a buffer cannot fail
	_ = w.Close()
	return File{contentTypes[path.Ext(name)], hex.EncodeToString(sum[:8]), text, packed.Bytes()}
}

// Get returns the file at the given path in dist, such as index.html.
func Get(name string) (File, bool) {
	file, ok := files()[name]
	return file, ok
}
