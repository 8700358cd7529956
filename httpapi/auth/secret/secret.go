// Package secret generates and hashes the secrets that authenticate programs and people.
//
// Invariant: a secret is shown once, to the caller who requested it. Only its hash is stored or
// forwarded.
package secret

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"regexp"
)

// Prefix starts every secret, so that people and secret scanners recognise it.
const Prefix = "rondo_"

// randomBytes gives 256 bits of entropy, so a fast hash is sufficient.
const randomBytes = 32

var encoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// New generates a secret: Prefix followed by 52 letters and digits.
func New() string {
	random := make([]byte, randomBytes)
	_, _ = rand.Read(random) // it never fails
	return Prefix + encoding.EncodeToString(random)
}

// HasValidFormat reports whether text has the format of a secret.
func HasValidFormat(text string) bool { return secretPattern.MatchString(text) }

var secretPattern = regexp.MustCompile(`^` + Prefix + `[a-z2-7]{52}$`)

// Hash returns the stored form of a secret.
func Hash(text string) [sha256.Size]byte { return sha256.Sum256([]byte(text)) }

// HexHash returns Hash in hex, as the API accepts it.
func HexHash(text string) string {
	hash := Hash(text)
	return hex.EncodeToString(hash[:])
}
