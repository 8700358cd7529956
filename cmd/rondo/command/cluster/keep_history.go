package cluster

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const historyRetentionPath = "/v1/cluster/history-retention"

type historyRetention struct {
	Days     *uint32 `json:"days"` // nil: no period
	OldestAt string  `json:"oldest_at,omitempty"`
}

func (o *options) historyRetentionCommand() *cobra.Command {
	var forever bool
	cmd := &cobra.Command{
		Use:   "keep-history [DAYS]",
		Short: "Set the retention period of events, decisions and presence history",
		Long: `Keep-history deletes events, decisions and presence history once they are older than
DAYS (at least 7). That cannot be undone, and reports cover only what is kept. To keep
a copy elsewhere, run rondo events copy.

Without a period, only the size limit of the history applies. Without an argument, the
command shows the current period.`,
		Example: `  rondo cluster keep-history 365
  rondo cluster keep-history --forever`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().BoolVar(&forever, "forever", false, "remove the retention period")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case forever && len(args) > 0:
			return cli.Usage("pass either a number of days or --forever")
		case forever:
			return requestAndPrintSetting[historyRetention](o, cmd, http.MethodPut, historyRetentionPath, historyRetention{})
		case len(args) == 0:
			return requestAndPrintSetting[historyRetention](o, cmd, http.MethodGet, historyRetentionPath, nil)
		}
		days, err := strconv.ParseUint(args[0], 10, 32)
		if err != nil || days == 0 {
			return cli.Usage("%q is not a number of days; use --forever to remove the period", args[0])
		}
		return requestAndPrintSetting[historyRetention](o, cmd, http.MethodPut, historyRetentionPath, historyRetention{Days: new(uint32(days))})
	}
	return cmd
}

func (h historyRetention) text() string {
	message := "The event history has no retention period: only its size limit applies."
	if h.Days != nil {
		message = fmt.Sprintf("Events, decisions and presence history are deleted after %s.", cli.Count(int(*h.Days), "day"))
	}
	if h.OldestAt != "" {
		message += fmt.Sprintf("\nThe oldest event is from %s.", h.OldestAt)
	}
	return message
}
