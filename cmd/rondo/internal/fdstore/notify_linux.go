package fdstore

import (
	"cmp"
	"net"

	"golang.org/x/sys/unix"
)

// notify sends systemd a message, with a socket unless l is nil.
func (s *Store) notify(message string, l *net.TCPListener) error {
	sender, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(sender)
	if err := unix.SetsockoptTimeval(sender, unix.SOL_SOCKET, unix.SO_SNDTIMEO, &unix.Timeval{Sec: 1}); err != nil {
		return err
	}
	send := func(rights []byte) error {
		return unix.Sendmsg(sender, []byte(message), rights, &unix.SockaddrUnix{Name: s.notifySocket}, 0)
	}
	if l == nil {
		return send(nil)
	}
	raw, err := l.SyscallConn()
	if err != nil {
		return err
	}
	errControl := raw.Control(func(fd uintptr) { err = send(unix.UnixRights(int(fd))) })
	return cmp.Or(errControl, err)
}
