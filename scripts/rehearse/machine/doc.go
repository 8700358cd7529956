// Package machine runs lightweight Debian machines in Linux namespaces, for testing
// operator procedures. Each has its own disk, IP address and systemd, and a user with
// sudo. The machines can reach only each other.
//
// The package needs root, iproute2 and mmdebstrap. Closing a Network leaves only the disks
// behind, and the machines cannot change the host.
//
// Read network.go first, then machine.go, boot.sh and rootfs.go.
package machine
