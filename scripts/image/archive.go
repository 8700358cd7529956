package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// An imageArchive is an image in the format of "docker save". It has no OCI layout, because podman
// would prefer that and drop the health check, which OCI does not support.
type imageArchive struct {
	tar *tar.Writer
	err error
}

func (a *imageArchive) addFile(name string, content []byte) {
	if a.err == nil {
		a.err = a.tar.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(content)), Format: tar.FormatUSTAR})
	}
	if a.err == nil {
		_, a.err = a.tar.Write(content)
	}
}

func (a *imageArchive) marshal(value any) []byte {
	text, err := json.Marshal(value)
	a.err = errors.Join(a.err, err)
	return text
}

// writeImage builds the image reproducibly.
func writeImage(d *dockerfile, arch, tag, folder, path string) error {
	layer, err := os.ReadFile(filepath.Join(folder, d.layer))
	if err != nil {
		return err
	}
	sum, made, err := inspectLayer(layer)
	if err != nil {
		return fmt.Errorf("%s: %w", d.layer, err)
	}
	out, err := os.Create(path)
	if err != nil {
		return err
	}
	a := &imageArchive{tar: tar.NewWriter(out)}
	config := a.marshal(map[string]any{
		"architecture": arch, "os": "linux", "created": made, "config": d.config,
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{"sha256:" + sum}},
	})
	name := fmt.Sprintf("%x.json", sha256.Sum256(config))
	a.addFile(name, config)
	a.addFile(d.layer, layer)
	a.addFile("manifest.json", a.marshal([]any{map[string]any{"Config": name, "RepoTags": []string{tag}, "Layers": []string{d.layer}}}))
	return errors.Join(a.err, a.tar.Close(), out.Close())
}

// inspectLayer returns the checksum of the uncompressed layer and the modification time of its first
// file.
func inspectLayer(layer []byte) (sum string, made time.Time, err error) {
	content, err := gzip.NewReader(bytes.NewReader(layer))
	if err != nil {
		return "", made, err
	}
	hash := sha256.New()
	read := io.TeeReader(content, hash)
	first, err := tar.NewReader(read).Next()
	if err != nil {
		return "", made, err
	}
	_, err = io.Copy(io.Discard, read)
	return hex.EncodeToString(hash.Sum(nil)), first.ModTime.UTC(), err
}
