// Package damage corrupts the files of a stopped node by flipping one bit or zeroing one sector.
// It targets live data, because most of a data directory is free space.
//
// It parses only as much of each file format as that requires, and imports nothing from the
// server. It does not start or stop nodes, and checks nothing.
package damage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"
)

// The files that can be damaged, as patterns below groups/0 in a data directory.
const (
	Log        = "raft.db"
	WAL        = "journal"
	LastRecord = "./journal" // only its last record, where damage looks like a torn write
	Snapshot   = "snapshots/*[0-9]/state.bin"
	Meta       = "snapshots/*[0-9]/meta.json"
)

const sectorBytes = 512

// A byteRange is a range of live bytes in a file.
type byteRange struct{ from, to int }

// CorruptFirstExisting corrupts the first of files that exists in the directory data; of several snapshots it
// picks the newest. It returns the chosen element of files and a description of the damage.
func CorruptFirstExisting(data string, files []string, random *rand.Rand) (file, what string, err error) {
	group := filepath.Join(data, "groups", "0")
	for _, file := range files {
		path, err := newestFile(filepath.Join(group, file))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			what, err = corruptFile(path, file, random)
		}
		return file, what, err
	}
	return "", "", fmt.Errorf("%s has none of %v: %w", group, files, fs.ErrNotExist)
}

func newestFile(pattern string) (path string, err error) {
	paths, _ := filepath.Glob(pattern) // the patterns are constants
	var latest time.Time
	for _, p := range paths {
		info, err := os.Stat(p)
		if err != nil {
			return "", err
		}
		if info.ModTime().After(latest) {
			path, latest = p, info.ModTime()
		}
	}
	if path == "" {
		return "", fs.ErrNotExist
	}
	return path, nil
}

func corruptFile(path, file string, random *rand.Rand) (what string, err error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	spans := []byteRange{{0, len(content)}}
	switch file {
	case Log:
		if spans, err = usedPages(path, content); err != nil {
			return "", fmt.Errorf("read the pages of %s: %w", path, err)
		}
	case WAL:
		spans = lastWALRecords(content, 4)
	case LastRecord:
		spans = lastWALRecords(content, 1)
	}
	if len(spans) == 0 || len(content) == 0 {
		return "", fmt.Errorf("%s has no live bytes", path)
	}
	s := spans[random.IntN(len(spans))]
	at := s.from + random.IntN(s.to-s.from)
	sector := content[at-at%sectorBytes : min(len(content), at-at%sectorBytes+sectorBytes)]
	if random.IntN(3) == 0 && len(bytes.TrimRight(sector, "\x00")) > 0 {
		clear(sector)
		what = fmt.Sprintf("zeroed sector %d of %s", at/sectorBytes, filepath.Base(path))
	} else {
		bit := random.IntN(8)
		content[at] ^= 1 << bit
		what = fmt.Sprintf("flipped bit %d of byte %d of %s", bit, at, filepath.Base(path))
	}
	return what, os.WriteFile(path, content, 0o600)
}

// usedPages returns the allocated pages of a bbolt file, without their padding.
func usedPages(path string, content []byte) (spans []byteRange, err error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, PreLoadFreelist: true, Timeout: time.Second})
	if err != nil {
		return nil, err
	}
	defer db.Close()
	size := db.Info().PageSize
	err = db.View(func(tx *bbolt.Tx) error {
		for id := 0; ; id++ {
			page, err := tx.Page(id)
			if page == nil || err != nil {
				return err
			}
			if page.Type == "free" {
				continue
			}
			from := id * size
			id += page.OverflowCount
			spans = append(spans, byteRange{from, from + len(bytes.TrimRight(content[from:(id+1)*size], "\x00"))})
		}
	})
	return spans, err
}

// lastWALRecords returns the newest count records of the write-ahead log; older entries are in
// raft.db. A record starts on a page boundary with its generation (16 bytes), its number (8), 8
// other bytes, the length of its entries (4) and a checksum (4). The first page has the current
// generation.
func lastWALRecords(content []byte, count int) (spans []byteRange) {
	const page, generation, lengthAt, header = 4096, 16, 32, 40
	if len(content) < page {
		return nil
	}
	records := map[uint64]byteRange{}
	var last uint64
	for at := 0; at+page <= len(content); at += page {
		end := at + header + int(binary.BigEndian.Uint32(content[at+lengthAt:]))
		if bytes.Equal(content[at:at+generation], content[:generation]) && end <= len(content) {
			number := binary.BigEndian.Uint64(content[at+generation:])
			records[number], last = byteRange{at, end}, max(last, number)
		}
	}
	for back := range uint64(count) {
		if s, ok := records[last-back]; ok {
			spans = append(spans, s)
		}
	}
	return spans
}
