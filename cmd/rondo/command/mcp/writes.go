package mcp

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/command/resource"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// changeConversation makes a write conditional on the revision that the model has read. The write therefore overrides
// nothing that the model has not seen, and a model that repeats the call changes nothing more.
func (c *call) changeConversation(operationID string) {
	c.show(resource.PrintConversationChange, operationID, c.args, client.IfMatch(parseNumber(c.args["revision"])))
}

func setAbsence(c *call) {
	releases := c.args["to"] != nil
	if releases && (c.args["status"] != "unavailable" || c.args["from"] != nil) {
		c.err = errors.New("to takes effect at once, and makes the agent unavailable; pass status: unavailable and no from, or omit to")
	}
	if releases {
		c.show(resource.PrintPresence, "releaseAgent", c.args)
	}
	if !releases || c.args["deputy"] != nil { // a release names no deputy
		c.show(resource.PrintPresence, "putPresence", c.args)
	}
}

func reassignConversation(c *call) {
	switch {
	case c.args["agent"] != nil:
		c.changeConversation("assignConversation")
	case c.args["team"] != nil:
		c.changeConversation("transferConversation")
	default:
		c.err = errors.New("the destination is missing; pass agent or team")
	}
}

// handOffConversation adds the note of a pending conversation first, so that the receiver has it from the start. A note does
// not change the revision. In any other status the handoff is likely to be rejected, so the note waits for its success.
func handOffConversation(c *call) {
	ifUnchanged := client.IfMatch(parseNumber(c.args["revision"]))
	switch {
	case c.args["note"] == nil:
		c.handOff(ifUnchanged)
	case c.fetch("getConversation", c.args)["status"] == "pending":
		c.addNote(ifUnchanged)
		c.handOff(ifUnchanged)
	default:
		c.handOff(ifUnchanged)
		c.addNote()
	}
}

// addNote uses an idempotency key with which a handoff that is rejected and then corrected adds its note once.
func (c *call) addNote(options ...client.CallOption) {
	id := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, c.caller.Actor, c.args["conversation"], c.args["revision"], c.args["note"])))
	note := cli.Doc{"conversation": c.args["conversation"], "id": id, "text": c.args["note"]}
	c.send("noteConversation", note, append(options, client.Key(id))...)
	c.printLine("The note is saved.")
}

func (c *call) handOff(ifUnchanged client.CallOption) {
	if c.args["team"] != nil {
		raw, revision := c.send("transferConversation", c.args, ifUnchanged)
		response, _ := cli.DecodeDoc(raw) // the printer reports an invalid response
		if status, _ := cli.Get(response, "/conversation/status"); c.err == nil && status != "pending" {
			c.err = resource.PrintConversationChange(c.out, raw)
			return
		}
		c.args["revision"] = revision // during a rolling upgrade, a transfer does not hand off
	}
	c.changeConversation("handOffConversation")
}
