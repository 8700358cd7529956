//go:build !linux

package fdstore

import (
	"errors"
	"net"
)

func (*Store) notify(string, *net.TCPListener) error { return errors.ErrUnsupported }
