// Package fdstore keeps one listening socket in systemd's file descriptor store, so that connections wait while the service
// restarts. systemd closes the socket when the service is stopped. The protocol is that of sd_notify(3) and sd_listen_fds(3).
//
// Invariant: a new process first takes the socket out of the store. If it then fails to start, the socket closes with it, and
// connections are refused instead of waiting for a server that never comes.
//
// Start with Open.
package fdstore

import (
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	socketName = "public"

	firstInheritedFD = 3

	// freeTimeout is how long systemd may take to close its copy of a socket.
	freeTimeout = 2 * time.Second
)

// A Store is the service's file descriptor store. It is not safe for concurrent use.
type Store struct {
	notifySocket string
	inherited    net.Listener // nil once Listen has run
}

// Open returns nil unless systemd accepts messages from this process. Call it once, before anything that can fail.
func Open() *Store {
	s := &Store{notifySocket: os.Getenv("NOTIFY_SOCKET")}
	if s.notifySocket == "" {
		return nil
	}
	at := slices.Index(strings.Split(os.Getenv("LISTEN_FDNAMES"), ":"), socketName)
	if at >= 0 && os.Getenv("LISTEN_PID") == strconv.Itoa(os.Getpid()) {
		file := os.NewFile(uintptr(firstInheritedFD+at), socketName)
		s.inherited, _ = net.FileListener(file) // after an error, Listen opens a new socket
		_ = file.Close()
		_ = s.Remove() // otherwise systemd ignores the next Put, because it already has the socket
	}
	return s
}

// HasInherited reports whether the previous process has left a socket that Listen has not used yet. s may be nil.
func (s *Store) HasInherited() bool { return s != nil && s.inherited != nil }

// Listen returns the inherited socket if it has the address. Otherwise it frees that socket's port, and opens a new one. s may be nil.
func (s *Store) Listen(address string) (net.Listener, error) {
	if s.HasInherited() {
		inherited := s.inherited
		s.inherited = nil
		if isBoundTo(inherited, address) {
			return inherited, nil
		}
		_ = inherited.Close() // nothing was accepted
		AwaitFreePort(inherited.Addr())
	}
	return net.Listen("tcp", address)
}

func isBoundTo(l net.Listener, address string) bool {
	bound, isTCP := l.Addr().(*net.TCPAddr)
	wanted, err := net.ResolveTCPAddr("tcp", address)
	if !isTCP || err != nil || bound.Port != wanted.Port {
		return false
	}
	wantsAll := wanted.IP == nil || wanted.IP.IsUnspecified()
	return bound.IP.Equal(wanted.IP) || wantsAll && bound.IP.IsUnspecified()
}

// Put stores a copy of l.
func (s *Store) Put(l *net.TCPListener) error { return s.notify("FDSTORE=1\nFDNAME="+socketName, l) }

// Remove makes systemd close its copy, which it does in the background.
func (s *Store) Remove() error { return s.notify("FDSTOREREMOVE=1\nFDNAME="+socketName, nil) }

// AwaitFreePort waits a moment for systemd to close a socket that was removed.
func AwaitFreePort(address net.Addr) {
	for deadline := time.Now().Add(freeTimeout); time.Now().Before(deadline); <-time.After(10 * time.Millisecond) {
		if l, err := net.Listen("tcp", address.String()); err == nil {
			_ = l.Close() // it only tested the port
			return
		}
	}
}
