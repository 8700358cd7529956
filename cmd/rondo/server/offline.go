package server

import "github.com/spf13/pflag"

// LoadStopped is Load for offline commands that work on a stopped node's data directory. It also
// resolves node_id = "auto".
func LoadStopped(file string, environ []string, flags *pflag.FlagSet) (Config, error) {
	c, err := Load(file, environ, flags)
	if err != nil {
		return c, err
	}
	return c, c.resolveNodeID()
}
