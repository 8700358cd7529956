// Package released builds the binaries of earlier releases for compatibility tests.
//
// A release is a commit of this repository and is built from git history, so the clone must not
// be shallow. Build caches each binary under rondo/released in the user's cache directory. Tests may
// build only the four releases in RunnableReleases. To add a release, follow
// scripts/README.md.
package released
