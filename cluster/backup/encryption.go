package backup

import (
	"errors"
	"fmt"
	"io"
	"os"

	"filippo.io/age"
)

// decrypt returns the plaintext of an encrypted backup.
func decrypt(body io.Reader, identityFile string) (io.Reader, error) {
	if identityFile == "" {
		return nil, errors.New("the file is encrypted: pass the identity file created by age-keygen (--identity FILE)")
	}
	f, err := os.Open(identityFile)
	if err != nil {
		return nil, fmt.Errorf("open the identity file: %w", err)
	}
	defer f.Close()
	identities, err := age.ParseIdentities(f)
	if err != nil {
		return nil, fmt.Errorf("%s is not an age identity file: %w", identityFile, err)
	}
	plain, err := age.Decrypt(body, identities...)
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		return nil, fmt.Errorf("the file was not encrypted to %s: use the identity of one of its recipients", identityFile)
	}
	return plain, err
}
