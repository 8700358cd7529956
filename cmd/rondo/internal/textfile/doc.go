// Package textfile decodes text files in UTF-8, UTF-16, UTF-32 and legacy code pages. Its output is
// always UTF-8 without a byte order mark. It does not interpret the content: package sheet reads
// tables, and the readers of YAML and TOML use DecodeConfig.
package textfile
