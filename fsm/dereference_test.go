package fsm

import "reflect"

// dereferenceCommand returns the command that pointer points to.
func dereferenceCommand(pointer any) Command {
	return reflect.ValueOf(pointer).Elem().Interface().(Command)
}
