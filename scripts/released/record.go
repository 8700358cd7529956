//go:build record

package released

// BuildForRecording is Build for any release. It exists only with the build tag record, so a test
// that calls it does not compile.
func BuildForRecording(clone string, r Release) (string, error) { return buildCached(clone, r) }

// CheckOut extracts the sources of any release into an existing directory.
func CheckOut(clone string, r Release, into string) error { return checkOut(clone, r, into) }
