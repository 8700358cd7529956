//go:build unix

package join

import "syscall"

// detachedProcAttr makes a process survive the end of the terminal session, and run as by if that is set.
func detachedProcAttr(by *fileOwner) *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{Setsid: true}
	if by != nil {
		attr.Credential = &syscall.Credential{Uid: uint32(by.uid), Gid: uint32(by.gid)}
	}
	return attr
}
