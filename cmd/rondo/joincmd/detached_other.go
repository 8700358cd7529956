//go:build !unix

package joincmd

import "syscall"

func detached(*owner) *syscall.SysProcAttr { return nil }
