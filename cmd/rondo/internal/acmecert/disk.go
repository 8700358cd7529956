package acmecert

import (
	"crypto/sha256"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/caddyserver/certmagic"
	"github.com/mholt/acmez/v3/acme"

	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
)

// Beside its copy of the contents, a node keeps the accounts and the public URL's certificate in the files of 0.18.0, and
// reads those at each start. So both an upgrade and a rollback continue with what the other release has obtained.

const (
	contentsFile = "storage.json"
	accountFiles = "acme/*/users/*/*"
)

// CertificatePath returns the file that holds a CA's certificate for the public URL, and its private key.
func CertificatePath(dataDir, directory string) string {
	sum := sha256.Sum256([]byte(directory))
	return filepath.Join(dataDir, "acme", fmt.Sprintf("certificate-%x.pem", sum[:4]))
}

func (m *Manager) path(name string) string { return filepath.Join(m.options.DataDir, "acme", name) }

// readFile returns "" for a file that cannot be read. It is then written again, which reports a lasting cause.
func readFile(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

func (m *Manager) readDisk() sharedContents {
	c := decodeContents(readFile(m.path(contentsFile)))
	for key, site := range c.Sites {
		if site.Certificate.parse() == nil {
			site.Certificate = storedCertificate{}
			c.Sites[key] = site
		}
	}
	keys, _ := fs.Glob(os.DirFS(m.path("")), accountFiles) // the pattern is valid
	for _, key := range keys {
		if text := readFile(m.path(key)); isAccountFile(text) {
			c.Accounts[key] = text
		}
	}
	m.importCertificateFile(c)
	return c
}

func isAccountFile(text string) bool {
	key, _ := pem.Decode([]byte(text))
	return key != nil || json.Valid([]byte(text))
}

func (m *Manager) importCertificateFile(c sharedContents) {
	key, chain := pem.Decode([]byte(readFile(CertificatePath(m.options.DataDir, m.options.Directory))))
	if key == nil {
		return
	}
	imported := storedCertificate{Key: string(pem.EncodeToMemory(key)), Chain: string(chain)}
	parsed := imported.parse()
	if parsed == nil || len(parsed.Leaf.DNSNames) == 0 {
		return
	}
	host := parsed.Leaf.DNSNames[0]
	site := c.Sites[m.client.siteKey(host)]
	if known := site.Certificate.parse(); known != nil && !parsed.Leaf.NotBefore.After(known.Leaf.NotBefore) {
		return
	}
	imported.Metadata = encodeMetadata(host, acme.Certificate{CA: m.options.Directory})
	imported.ObtainedMs = max(parsed.Leaf.NotBefore.UnixMilli(), site.Certificate.ObtainedMs+1)
	imported.ExpiresMs = parsed.Leaf.NotAfter.UnixMilli()
	site.Host = host
	site.Certificate = imported
	site.Attempts = site.Attempts.succeeded(parsed.Leaf.NotBefore)
	c.Sites[m.client.siteKey(host)] = site
}

func encodeMetadata(host string, issued acme.Certificate) string {
	return encodeJSON(certmagic.CertificateResource{SANs: []string{host}, IssuerData: []byte(encodeJSON(issued))})
}

func decodeMetadata(text string) acme.Certificate {
	var resource struct {
		Issued acme.Certificate `json:"issuer_data"`
	}
	_ = json.Unmarshal([]byte(text), &resource) // without metadata, the renewal information is fetched again
	return resource.Issued
}

// writeDisk saves the served contents, unless they are saved already. host is the public URL's.
func (m *Manager) writeDisk(host string) error {
	c := m.current.Load().sharedContents
	if m.savedHost != nil && *m.savedHost == host || len(c.Accounts)+len(c.Sites) == 0 {
		return nil
	}
	err := writeFile(m.path(contentsFile), encodeJSON(c))
	for key, text := range c.Accounts {
		if filepath.IsLocal(key) {
			err = errors.Join(err, writeFile(m.path(key), text))
		}
	}
	if own := c.Sites[m.client.siteKey(host)].Certificate; own.Chain != "" {
		err = errors.Join(err, writeFile(CertificatePath(m.options.DataDir, m.options.Directory), own.Key+own.Chain))
	}
	if err == nil {
		m.savedHost = &host
	}
	return err
}

func writeFile(path, text string) error {
	if readFile(path) == text {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return pki.WriteFile(path, []byte(text), pki.PrivateFileMode)
}
