// Package textfile decodes text files in UTF-8 (with or without a byte order mark), UTF-16,
// UTF-32 and legacy code pages. Its output is always UTF-8 without a byte order mark.
//
// It does not interpret the content: package sheet reads tables, and YAML and TOML readers use
// Settings. Start with reader.go, then guess_encoding.go (code page detection) and binary.go (binary
// files).
package textfile
