package simulate

// ReplayedCommands returns the names of the commands that have a reader.
func ReplayedCommands() (names []string) {
	for _, name := range sortedKeys(requestReaders) {
		if requestReaders[name] != nil {
			names = append(names, name)
		}
	}
	return names
}
