//go:build !unix

package join

import "syscall"

func detached(*owner) *syscall.SysProcAttr { return nil }
