package keyring

import (
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/rondohq/rondo/fsm/store"
)

// version is the first byte of a ciphertext: XChaCha20-Poly1305 with a nonce derived from the
// plaintext. The key id, the nonce and the encrypted text follow.
const version = 1

const headerBytes = 1 + idBytes

var (
	// ErrNoKey means that this node lacks the key that encrypted a secret. Another node may have
	// it.
	ErrNoKey = errors.New("this node does not have the encryption key for the cluster's secrets")

	// ErrDamaged means that a ciphertext was modified or belongs to another scope.
	ErrDamaged = errors.New("the secret is corrupt or belongs to another resource: enter it again")
)

// Seal encrypts a secret and binds it to a scope, such as webhook/erp.
func (k *Keyring) Seal(scope, text string) (store.EncryptedSecret, error) {
	keys := k.all()
	if len(keys) == 0 {
		return nil, ErrNoKey
	}
	key := k.chooseKey(keys)
	cipher, err := chacha20poly1305.NewX(key.deriveSubkey("encrypt"))
	if err != nil {
		return nil, fmt.Errorf("set up the encryption of secrets: %w", err)
	}
	id := key.id()
	head := append([]byte{version}, id[:]...)
	nonce := key.nonce(scope, text)
	sealed := cipher.Seal(append(head, nonce...), nonce, []byte(text), associatedData(head, scope))
	return sealed, nil
}

// IDOf returns the id of the key that encrypted a secret. ok is false if sealed is empty or malformed.
func IDOf(sealed store.EncryptedSecret) (id ID, ok bool) {
	if len(sealed) < headerBytes+chacha20poly1305.NonceSizeX+chacha20poly1305.Overhead || sealed[0] != version {
		return ID{}, false
	}
	return ID(sealed[1:headerBytes]), true
}

// Open decrypts a secret that was sealed for scope.
func (k *Keyring) Open(scope string, sealed store.EncryptedSecret) (string, error) {
	id, ok := IDOf(sealed)
	if !ok {
		return "", ErrDamaged
	}
	key, known := k.byID(id)
	if !known {
		return "", ErrNoKey
	}
	cipher, err := chacha20poly1305.NewX(key.deriveSubkey("encrypt"))
	if err != nil {
		return "", fmt.Errorf("set up the encryption of secrets: %w", err)
	}
	nonce, rest := sealed[headerBytes:headerBytes+chacha20poly1305.NonceSizeX], sealed[headerBytes+chacha20poly1305.NonceSizeX:]
	text, err := cipher.Open(nil, nonce, rest, associatedData(sealed[:headerBytes], scope))
	if err != nil {
		return "", ErrDamaged
	}
	return string(text), nil
}

// associatedData returns the associated data that ties a ciphertext to its header and scope.
func associatedData(head []byte, scope string) []byte {
	return append(append(make([]byte, 0, len(head)+len(scope)), head...), scope...)
}

// deriveSubkey returns the subkey for a purpose.
func (k key) deriveSubkey(purpose string) []byte {
	mac := hmac.New(sha256.New, k[:])
	mac.Write([]byte("rondo secrets: " + purpose))
	return mac.Sum(nil)
}

// nonce derives the nonce from scope and text. With a random nonce, a retried request would
// differ from the original.
func (k key) nonce(scope, text string) []byte {
	mac := hmac.New(sha256.New, k.deriveSubkey("nonce"))
	length := len(scope)
	mac.Write([]byte{byte(length >> 24), byte(length >> 16), byte(length >> 8), byte(length)})
	mac.Write([]byte(scope))
	mac.Write([]byte(text))
	return mac.Sum(nil)[:chacha20poly1305.NonceSizeX]
}
