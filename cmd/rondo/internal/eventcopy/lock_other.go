//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package eventcopy

import "os"

// lockFile does not lock on this platform, which lacks flock. Run only one copier at a time.
func lockFile(path string) (*os.File, error) { return os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o640) }
