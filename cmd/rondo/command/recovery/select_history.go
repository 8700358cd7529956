package recovery

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cluster/backup"
)

// selectHistory returns the backups of the history that the operator means. After a machine was reverted, the
// newest backup lacks changes that an earlier one has. list is of one cluster, and sorted oldest first.
func (s *backupSource) selectHistory(list []backup.Entry, prompt io.Writer) ([]backup.Entry, error) {
	current, diverged := backup.SplitDiverged(list)
	if len(diverged) == 0 {
		return list, nil
	}
	before, after := diverged[len(diverged)-1], current[len(current)-1]
	overview := fmt.Sprintf("%s has backups that diverged when a machine was reverted. Each has changes that the other lacks:\n"+
		"  1  before the revert  %s  %s\n"+
		"  2  after the revert   %s  %s\n",
		s.location, formatTimestamp(before.Time.UnixMilli()), before.Name, formatTimestamp(after.Time.UnixMilli()), after.Name)
	if s.input != nil {
		fmt.Fprint(prompt, overview, "Which do you want to restore? [1/2] ")
		line, _ := bufio.NewReader(s.input).ReadString('\n') // EOF chooses none
		switch strings.TrimSpace(line) {
		case "1", before.Name:
			return list[:slices.Index(list, before)+1], nil
		case "2", after.Name:
			return current, nil
		}
	}
	return nil, fmt.Errorf("%sChoose one with --backup NAME. Nothing was changed", overview)
}
