package server

import (
	"os"
	"path/filepath"
	"time"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
)

// adminNotificationsFile, in the data directory, records the problems that admins have been notified of.
const adminNotificationsFile = "admin-notifications.json"

func adminNotificationOptions(config *reloader, network outbound.Transport) httpapi.AdminNotificationOptions {
	path := filepath.Join(config.initial.DataDir, adminNotificationsFile)
	saved, _ := os.ReadFile(path) // without it, a lasting problem is reported once more
	return httpapi.AdminNotificationOptions{
		Delay: func() time.Duration {
			return time.Duration(config.current.Load().Problems.NotifyAfterSeconds) * time.Second
		},
		Transport: network,
		Saved:     saved,
		Save:      func(data []byte) error { return atomicfile.WriteFile(path, data, 0o600) },
	}
}
