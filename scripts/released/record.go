package released

// BuildForRecording is Build for any release. Only the tools that record a release may call it.
func BuildForRecording(clone string, r Release) (string, error) { return buildCached(clone, r) }

// CheckOut extracts the sources of any release into an existing directory.
func CheckOut(clone string, r Release, into string) error { return checkOut(clone, r, into) }
