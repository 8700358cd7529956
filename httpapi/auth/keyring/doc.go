// Package keyring encrypts third-party secrets at rest, such as a WhatsApp app secret, a help
// desk's API token or a webhook's signing secret. The state, the Raft log, snapshots and backups
// hold only ciphertext. The encryption key is in a separate file on each node.
//
//	keys, err := keyring.Load(path)
//	sealed, err := keys.Seal("webhook/erp", "whsec_...") // stored in the state
//	secret, err := keys.Open("webhook/erp", sealed)
//
// A ciphertext is bound to its scope and cannot be decrypted if moved to another row. Encryption
// is deterministic for a given secret and scope, so a retried request is identical and an
// unchanged secret is not rewritten. This reveals only that the secret has not changed.
//
// A node may hold several keys. It encrypts with the first, in an order that is the same on
// every node, and decrypts with any. Keys are never removed: nodes that each generated a key
// converge through Add.
//
// Package httpapi authorises and transports key exchanges. Read keyring.go, then seal.go.
package keyring
