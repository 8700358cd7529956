package cli

import (
	"bufio"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// ErrDeclined is the error of a command that was not confirmed.
var ErrDeclined = errors.New("nothing was changed; answer y to confirm, or pass --yes")

// AskYesOrNo asks a question on standard error. Anything but yes, including the end of the input, counts as no.
func AskYesOrNo(cmd *cobra.Command, question string) bool {
	fmt.Fprint(cmd.ErrOrStderr(), question, " [y/N] ")
	response, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n')
	response = strings.ToLower(strings.TrimSpace(response))
	return response == "y" || response == "yes"
}
