package server

import (
	"github.com/rondohq/rondo/httpapi"
)

// diagnostics provides this node's settings and recent log lines for troubleshooting.
type diagnostics struct {
	reload *reloader
	lines  *logRingBuffer
}

var _ httpapi.DiagnosticsProvider = diagnostics{}

// Settings implements httpapi.DiagnosticsProvider.
func (i diagnostics) Settings() []httpapi.NodeSetting {
	c := i.reload.current.Load()
	list := make([]httpapi.NodeSetting, 0, len(settings))
	for _, one := range settings {
		list = append(list, httpapi.NodeSetting{Key: one.key, Value: one.displayValue(c)})
	}
	return list
}

// LastLines implements httpapi.DiagnosticsProvider.
func (i diagnostics) LastLines() []byte { return i.lines.contents() }
