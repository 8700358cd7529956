package cli

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
)

// maxValueBytes exceeds the size of any valid setting or secret.
const maxValueBytes = 64 << 10

// ReadSecret reads a secret from source, which is env:VARIABLE or a file path. Errors never
// include the path, in case the user passed the secret itself by mistake.
func ReadSecret(source string) (string, error) {
	if variable, named := strings.CutPrefix(source, "env:"); named {
		value := strings.TrimSpace(os.Getenv(variable))
		if value == "" {
			return "", fmt.Errorf("environment variable %s is empty", variable)
		}
		return value, nil
	}
	value, err := ReadValueFile(source)
	if file := (*fs.PathError)(nil); errors.As(err, &file) {
		err = fmt.Errorf("cannot read the file: %w; pass the path of a file that contains the secret, or env:NAME", file.Err)
	}
	return strings.TrimSpace(value), err
}

// ReadValueFile returns the contents of a file that holds one value.
func ReadValueFile(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err //nolint:wrapcheck // the caller says of which value
	}
	defer f.Close()
	return ReadSingleValue(f)
}

// ReadSingleValue reads one value until EOF.
func ReadSingleValue(in io.Reader) (string, error) {
	text, err := io.ReadAll(io.LimitReader(in, maxValueBytes+1))
	if err != nil {
		return "", fmt.Errorf("read the value: %w", err)
	}
	if len(text) > maxValueBytes {
		return "", fmt.Errorf("the value is longer than %d bytes", maxValueBytes)
	}
	return string(text), nil
}
