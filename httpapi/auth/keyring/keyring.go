package keyring

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/fsm/shellword"
)

// Prefix starts every encoded key, so that people and secret scanners recognise it.
const Prefix = "rondo_key_"

// MaxKeys is the most keys that a node holds. One is typical.
const MaxKeys = 16

const idBytes = 6

type key [32]byte

// An ID identifies a key without revealing it.
type ID [idBytes]byte

// String returns the id in hex.
func (id ID) String() string { return hex.EncodeToString(id[:]) }

func (k key) id() ID {
	sum := sha256.Sum256(append([]byte("rondo secrets: id"), k[:]...))
	return ID(sum[:idBytes])
}

var keyEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// Keyring is a node's key file and its contents. It is safe for concurrent use. The zero value has
// no keys and no file.
type Keyring struct {
	path string

	mu   sync.RWMutex
	keys []key // in order

	inUse []NeededKey // see PreferKeys
}

// Load loads a key file. A missing file gives an empty set. It is an error if other users can
// access the file.
func Load(path string) (*Keyring, error) {
	k := &Keyring{path: path}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return k, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the encryption key file: %w", err)
	}
	defer func() { _ = file.Close() }()
	if fileInfo, err := file.Stat(); err == nil && fileInfo.Mode().Perm()&0o077 != 0 {
		return nil, fmt.Errorf("%s is accessible to other users: run chmod 600 %s", path, shellword.Quote(path))
	}
	var text bytes.Buffer
	if _, err := text.ReadFrom(file); err != nil {
		return nil, fmt.Errorf("read the encryption key file: %w", err)
	}
	if k.keys, err = parseKeys(text.String()); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return k, nil
}

// parseKeys reads one key per line. Lines that start with # are comments.
func parseKeys(text string) (keys []key, err error) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		written, ok := strings.CutPrefix(line, Prefix)
		decoded, err := keyEncoding.DecodeString(written)
		if !ok || err != nil || len(decoded) != len(key{}) {
			return nil, fmt.Errorf("line %d is not a key: it must be %s followed by 52 letters and digits, as in another node's key file", number, Prefix)
		}
		keys = append(keys, key(decoded))
	}
	return sortKeys(keys)
}

// sortKeys sorts keys into the order that all nodes share.
func sortKeys(keys []key) ([]key, error) {
	slices.SortFunc(keys, func(a, b key) int { return bytes.Compare(a[:], b[:]) })
	keys = slices.Compact(keys)
	if len(keys) > MaxKeys {
		return nil, fmt.Errorf("there are %d keys, at most %d are allowed", len(keys), MaxKeys)
	}
	return keys, nil
}

func (k *Keyring) all() []key {
	k.mu.RLock()
	defer k.mu.RUnlock()
	return k.keys
}

func (k *Keyring) byID(id ID) (key, bool) {
	for _, one := range k.all() {
		if one.id() == id {
			return one, true
		}
	}
	return key{}, false
}

// IDs returns the ids of the node's keys.
func (k *Keyring) IDs() (ids []ID) {
	for _, one := range k.all() {
		ids = append(ids, one.id())
	}
	return ids
}

// Text returns the keys in key file format.
func (k *Keyring) Text() string {
	var text strings.Builder
	for _, one := range k.all() {
		text.WriteString(Prefix + keyEncoding.EncodeToString(one[:]) + "\n")
	}
	return text.String()
}

// GenerateKey generates a key in key file format.
func GenerateKey() string {
	var made key
	_, _ = rand.Read(made[:]) // it never fails
	return Prefix + keyEncoding.EncodeToString(made[:]) + "\n"
}

// Add merges the keys in text into the key file and reports whether any was new.
func (k *Keyring) Add(text string) (added bool, err error) {
	others, err := parseKeys(text)
	if err != nil {
		return false, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	keys, err := sortKeys(append(slices.Clone(k.keys), others...))
	if err != nil || len(keys) == len(k.keys) {
		return false, err
	}
	if k.path != "" {
		text := fileComment + (&Keyring{keys: keys}).Text()
		if err := atomicfile.WriteFile(k.path, []byte(text), 0o600); err != nil {
			return false, fmt.Errorf("save the encryption key file: %w", err)
		}
	}
	k.keys = keys
	return true, nil
}

// fileComment is the header of the key file.
const fileComment = "# Encryption key for the secrets of this cluster's connectors and webhooks.\n# Backups do not include it: keep a copy in your password manager.\n"
