package keyring

import (
	"bytes"
	"fmt"
	"io"

	"filippo.io/age"
)

// An ExchangeKey is a one-time key pair for receiving keys from another node. It protects them even
// if the cluster network is not encrypted.
type ExchangeKey struct{ identity *age.X25519Identity }

// NewExchangeKey generates a key pair.
func NewExchangeKey() (ExchangeKey, error) {
	identity, err := age.GenerateX25519Identity() //nolint:staticcheck // nodes of 0.22.0 accept no other kind
	if err != nil {
		return ExchangeKey{}, fmt.Errorf("generate a key pair for the key exchange: %w", err)
	}
	return ExchangeKey{identity}, nil
}

// PublicKey returns the public key, which the other node passes to ExportFor.
func (t ExchangeKey) PublicKey() string { return t.identity.Recipient().String() }

// ExportFor encrypts this node's keys for the ExchangeKey with the given public key.
func (k *Keyring) ExportFor(publicKey string) ([]byte, error) {
	to, err := age.ParseX25519Recipient(publicKey) //nolint:staticcheck // see NewExchangeKey
	if err != nil {
		return nil, fmt.Errorf("send keys to another node: %w", err)
	}
	var packed bytes.Buffer
	w, err := age.Encrypt(&packed, to)
	if err != nil {
		return nil, fmt.Errorf("send keys to another node: %w", err)
	}
	_, _ = io.WriteString(w, k.Text()) // Close reports it, too
	if err := w.Close(); err != nil {
		return nil, fmt.Errorf("send keys to another node: %w", err)
	}
	return packed.Bytes(), nil
}

// Import decrypts packed, adds its keys to the key file, and reports whether any was new.
func (k *Keyring) Import(t ExchangeKey, packed []byte) (added bool, err error) {
	r, err := age.Decrypt(bytes.NewReader(packed), t.identity)
	if err != nil {
		return false, fmt.Errorf("receive keys from another node: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(r, maxExportBytes))
	if err != nil {
		return false, fmt.Errorf("receive keys from another node: %w", err)
	}
	return k.Add(string(text))
}

// maxExportBytes is longer than the text of MaxKeys keys.
const maxExportBytes = 4 << 10
