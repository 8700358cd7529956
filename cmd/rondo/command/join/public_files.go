package join

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/cmd/rondo/server"
)

const (
	// Copies, in the directory tls, of files that the service cannot read.
	publicCertificateFile = "public.pem"
	acmeCAFile            = "acme-ca.crt"
)

// checkFiles validates the files that the flags name, and makes their paths absolute.
func (p *publicOptions) checkFiles(certFlag, keyFlag string) error {
	if p.certFile != "" && p.keyFile == "" {
		p.keyFile = findKeyFile(p.certFile)
	}
	loaded, err := tlsfiles.Files{
		Certificate: tlsfiles.File{Setting: certFlag, Path: p.certFile},
		Key:         tlsfiles.File{Setting: keyFlag, Path: p.keyFile},
		CA:          tlsfiles.File{Setting: "--acme-ca", Path: p.acmeCA},
	}.Read(time.Now())
	if err != nil {
		return cli.UsageErrorf("%w", err)
	}
	if loaded.Certificate != nil {
		if err := loaded.Certificate.Leaf.VerifyHostname(p.url.Hostname()); err != nil {
			return cli.UsageErrorf("%s does not match the URL: %w", certFlag, err)
		}
	}
	for _, path := range []*string{&p.certFile, &p.keyFile, &p.acmeCA} {
		if *path != "" && err == nil {
			*path, err = filepath.Abs(*path)
		}
	}
	return err
}

// findKeyFile returns the first of the usual places that has a private key, or else the certificate's file.
func findKeyFile(certificate string) string {
	dir, stem := filepath.Dir(certificate), strings.TrimSuffix(certificate, filepath.Ext(certificate))
	for _, path := range []string{certificate, stem + ".key", filepath.Join(dir, "privkey.pem"), filepath.Join(dir, "key.pem")} {
		if text, err := os.ReadFile(path); err == nil && bytes.Contains(text, []byte("PRIVATE KEY-----")) {
			return path
		}
	}
	return certificate
}

// isReadableByService reports whether the node can read a file. Its sandbox hides directories such as /home and /tmp.
func (l *fileLayout) isReadableByService(path string) bool {
	if l.owner == nil {
		return true
	}
	target, _ := filepath.EvalSymlinks(path) // "" on error
	test := exec.Command("test", "-r", path)
	test.SysProcAttr = detachedProcAttr(l.owner)
	return strings.HasPrefix(path, "/etc/") && strings.HasPrefix(target, "/etc/") && test.Run() == nil
}

// copyForService joins files into one in the directory tls, and returns its path.
func (l *fileLayout) copyForService(name string, sources ...string) (string, error) {
	var joined []byte
	for _, source := range slices.Compact(sources) {
		text, err := os.ReadFile(source)
		if err != nil {
			return "", err
		}
		joined = slices.Concat(joined, text, []byte("\n"))
	}
	return l.tlsPath(name), pki.WriteFile(l.tlsPath(name), joined, pki.PrivateFileMode, l.chownToNodeUser)
}

// installPublicFiles copies the files that the service cannot read, and points the options at the copies.
func (l *fileLayout) installPublicFiles(p *publicOptions) (err error) {
	if p.acmeCA != "" && !l.isReadableByService(p.acmeCA) {
		if p.acmeCA, err = l.copyForService(acmeCAFile, p.acmeCA); err != nil {
			return err
		}
	}
	if p.certFile == "" || l.isReadableByService(p.certFile) && l.isReadableByService(p.keyFile) {
		return nil
	}
	l.logf("The service cannot read %s or its key, so it uses a copy. Repeat this command after each renewal.", p.certFile)
	p.certFile, err = l.copyForService(publicCertificateFile, p.certFile, p.keyFile)
	p.keyFile = ""
	return err
}

func (l *fileLayout) defaultBackupDir() string {
	if l.isPackageInstall() {
		return server.PackageBackupDir
	}
	return filepath.Join(filepath.Dir(l.config), "backups")
}

// makeBackupDir returns the default backup destination. An existing directory may be a share, and stays as it is.
func (l *fileLayout) makeBackupDir() (string, error) {
	dir := l.defaultBackupDir()
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return dir, nil
	}
	if err := l.makeNodeDir(dir); err != nil {
		return "", fmt.Errorf("create the directory for backups: %w", err)
	}
	return dir, nil
}

// makeNodeDir creates a directory that belongs to the node's user.
func (l *fileLayout) makeNodeDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil || l.owner == nil {
		return err
	}
	return os.Chown(dir, l.owner.uid, l.owner.gid)
}
