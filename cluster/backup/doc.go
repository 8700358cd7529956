// Package backup stores snapshots of the state outside the cluster, in a directory or an
// S3-compatible bucket. It writes, verifies, encrypts, lists, reads and deletes them. Next to
// the backups it keeps a list of later erasures and revocations, which a restore applies again,
// and the archives of conversations deleted by retention.
//
// The package never changes the state and does not choose which node takes backups. The snapshot
// format is in cluster/archive.
//
// Start with destination.go, then name.go, removal_list.go, conversations.go, write.go,
// directory.go, bucket.go and upload.go.
package backup
