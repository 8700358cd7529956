package proof

import (
	"encoding/base64"

	"golang.org/x/mod/sumdb/note"
)

// SignEvent returns the signature of an event's JSON, which must not have one yet. The signed text
// starts with a brace and has no line break, so it cannot be mistaken for a checkpoint.
func SignEvent(event []byte, signer note.Signer) (string, error) {
	text, err := AppendCanonical(nil, event)
	if err != nil {
		return "", err
	}
	signature, err := signer.Sign(text)
	return base64.StdEncoding.EncodeToString(signature), err
}
