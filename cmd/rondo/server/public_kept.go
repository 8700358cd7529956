package server

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
)

const keptCertificatesDir = "public-certificates"

// keptCertificates holds a copy of the operator's latest certificate for each name. When the files are replaced with those of
// a new name, the previous name thus works until its certificate expires. The copies never leave the node.
type keptCertificates struct {
	dir    string
	byHost sync.Map // of *tls.Certificate
}

func loadKeptCertificates(dataDir string) *keptCertificates {
	k := &keptCertificates{dir: filepath.Join(dataDir, keptCertificatesDir)}
	entries, _ := os.ReadDir(k.dir) // most nodes have none
	for _, entry := range entries {
		host := strings.TrimSuffix(entry.Name(), ".pem")
		if certificate, err := tls.LoadX509KeyPair(k.path(host), k.path(host)); err == nil {
			k.byHost.Store(host, &certificate)
		}
	}
	return k
}

func (k *keptCertificates) path(host string) string { return filepath.Join(k.dir, host+".pem") }

func (k *keptCertificates) find(host string) *tls.Certificate {
	value, _ := k.byHost.Load(host)
	certificate, _ := value.(*tls.Certificate)
	return certificate
}

// keep copies a certificate for each name for which it is valid.
func (k *keptCertificates) keep(certificate *tls.Certificate, names []acmecert.Name) error {
	for _, name := range names {
		isValid := isValidAt(certificate, time.Now()) && certificate.Leaf.VerifyHostname(name.Host) == nil
		if kept := k.find(name.Host); !isValid || kept != nil && kept.Leaf.Equal(certificate.Leaf) {
			continue
		}
		if err := k.write(name.Host, certificate); err != nil {
			return err
		}
		k.byHost.Store(name.Host, certificate)
	}
	return nil
}

func (k *keptCertificates) write(host string, certificate *tls.Certificate) error {
	key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
	if err := errors.Join(err, os.MkdirAll(k.dir, 0o700)); err != nil {
		return err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	for _, raw := range certificate.Certificate {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw})...)
	}
	return pki.WriteFile(k.path(host), text, pki.PrivateFileMode)
}

// deleteRetired deletes the copies of all other names.
func (k *keptCertificates) deleteRetired(names []acmecert.Name) (err error) {
	for host := range k.byHost.Range {
		if !slices.ContainsFunc(names, func(name acmecert.Name) bool { return name.Host == host }) {
			k.byHost.Delete(host)
			err = errors.Join(err, os.Remove(k.path(host.(string))))
		}
	}
	return err
}
