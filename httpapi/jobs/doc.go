// Package jobs holds the background jobs that a node runs while it is the leader: extending
// schedules, normalising contact addresses and archiving conversations.
//
// Each job reads the local state and proposes ordinary commands, so another leader can continue it
// at any point.
package jobs
