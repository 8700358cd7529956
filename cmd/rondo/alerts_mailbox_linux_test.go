package main

import (
	"net/http"
	"testing"
)

// triggerMailboxAlert adds a mailbox without a server.
func (w *monitoredCluster) triggerMailboxAlert(t *testing.T) {
	w.servers[0].requestWithRetry(t, "PUT", "/v1/connectors/imap", `{"name":"Mail","kind":"imap","inbox":"hook"}`).want(t, http.StatusCreated, `{}`)
	w.awaitAlerts(t, "RondoMailboxUnreadable")
}
