package tls

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
)

// The names of files.
const (
	authorityName  = "ca"
	certificateEnd = ".crt"
	keyEnd         = ".key"
)

const ownerDir = 0o700

// write stores a certificate and its private key, each atomically. Existing files are replaced
// only with --force.
func (p *place) write(name string, made pki.Pair) error {
	for _, end := range []string{certificateEnd, keyEnd} {
		switch _, err := os.Lstat(p.path(name, end)); {
		case err == nil && !p.force:
			return cli.Usage("%s exists: choose another --dir, or replace it with --force", p.path(name, end))
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("check for existing files: %w", err)
		}
	}
	if err := os.MkdirAll(p.dir, ownerDir); err != nil {
		return fmt.Errorf("create --dir: %w", err)
	}
	key, err := pki.EncodeKey(made.Key)
	if err != nil {
		return err
	}
	if err := pki.WriteFile(p.path(name, keyEnd), key, pki.Private); err != nil {
		return err
	}
	return pki.WriteFile(p.path(name, certificateEnd), pki.EncodeCertificates(made.Certificate), pki.Public)
}

// readAuthority loads the CA from ca.crt and ca.key, which need not come from rondo tls ca.
func (p *place) readAuthority() (pki.Pair, error) {
	certificate, key := p.path(authorityName, certificateEnd), p.path(authorityName, keyEnd)
	ca, err := pki.ReadAuthority(certificate, key)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return ca, cli.Usage("signing requires %s and %s: create them with rondo tls ca%s, or specify their directory with --dir", certificate, key, p.flag())
	case err != nil:
		return ca, fmt.Errorf("%w: specify the CA's directory with --dir", err)
	}
	return ca, nil
}
