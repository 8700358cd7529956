package workload

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// In the patch workload, each client patches its own field of one contact. A node merges a patch into the whole contact,
// so a merge into an outdated copy resets the other clients' fields.
const patchedName = "patched"

// PatchedContactPath returns the path of the contact that a run with Patches must create first.
func PatchedContactPath(c history.Config) string { return "/v1/contacts/" + c.Prefix + patchedName }

func fieldOfClient(prefix string, client int) string {
	return fmt.Sprintf("%sclient-%d", prefix, client)
}

// sendFieldOp is sendKeyOp for the patched contact.
func (c *client) sendFieldOp(op *history.KeyOp, last *history.Op) string {
	config := c.load.o.Config
	path := PatchedContactPath(config)
	if op.IsWrite() {
		fields := map[string]string{fieldOfClient(config.Prefix, c.number): strconv.Itoa(op.Value)}
		return c.retryKeyWrite(last, request{method: http.MethodPatch, path: path, body: map[string]any{"fields": fields}})
	}
	var contact struct{ Fields map[string]string }
	if _, ok := c.readContact(last, path, &contact); !ok {
		if last.Response.Code == "not_found" { // a restore has discarded it
			return history.Rejected
		}
		return history.Unsent
	}
	op.Read = make([]int, keyClients)
	for client := range op.Read {
		if text, isSet := contact.Fields[fieldOfClient(config.Prefix, client)]; isSet {
			op.Read[client] = parseValue(text)
		}
	}
	return history.OK
}
