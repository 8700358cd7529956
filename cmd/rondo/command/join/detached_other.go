//go:build !unix

package join

import "syscall"

func detachedProcAttr(*fileOwner) *syscall.SysProcAttr { return nil }
