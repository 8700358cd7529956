package cluster

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
)

const inactiveRetentionPath = "/v1/cluster/inactive-retention"

// inactivePeriods are nil for no time limit.
type inactivePeriods struct {
	ConversationDays *uint32 `json:"conversation_days"`
	ContactDays      *uint32 `json:"contact_days"`
}

// parsePeriod returns the days that a flag sets, or nil for "forever" or no value.
func parsePeriod(flag, value string) (*uint32, error) {
	switch days, err := strconv.ParseUint(cli.Days.ConvertIfDuration(value), 10, 32); {
	case value == "", value == "forever":
		return nil, nil
	case err != nil || days < fsm.MinClosedDays:
		return nil, cli.UsageErrorf("%s: %q is not a valid period; use a whole number of days that is at least %d, such as 90d, or \"forever\"",
			flag, value, fsm.MinClosedDays)
	default:
		return new(uint32(days)), checkRange(flag, days, fsm.MinClosedDays, fsm.MaxClosedDays)
	}
}

func (p inactivePeriods) previewPath() string {
	query := url.Values{}
	if p.ConversationDays != nil {
		query.Set("conversation_days", fmt.Sprint(*p.ConversationDays))
	}
	if p.ContactDays != nil {
		query.Set("contact_days", fmt.Sprint(*p.ContactDays))
	}
	return inactiveRetentionPath + "/preview?" + query.Encode()
}

type inactiveStatus struct {
	inactivePeriods
	ClosedConversations uint64 `json:"closed_conversations"`
	DeletedContacts     uint64 `json:"deleted_contacts"`
}

func (s inactiveStatus) text() string {
	describe := func(action string, days *uint32) string {
		if days == nil {
			return "never " + action
		}
		return fmt.Sprintf("%s after %d days", action, *days)
	}
	return fmt.Sprintf("Inactive conversations are %s. Closed so far: %d.\nInactive contacts are %s. Deleted so far: %d.",
		describe("closed", s.ConversationDays), s.ClosedConversations, describe("deleted", s.ContactDays), s.DeletedContacts)
}

type inactivePreview struct {
	Conversations        int  `json:"conversations"`
	Leads                int  `json:"leads"`
	Contacts             int  `json:"contacts"`
	OwnedContacts        int  `json:"owned_contacts"`
	KeptBlocked          int  `json:"kept_blocked"`
	KeptForConversations int  `json:"kept_for_conversations"`
	KeptForHistory       int  `json:"kept_for_history"`
	Partial              bool `json:"partial"`
}

func (p inactivePreview) describeDeletion() string {
	message := fmt.Sprintf("Would close %s, including %s.\nWould delete %s, including %d with an owner.\n",
		cli.FormatCount(p.Conversations, "conversation"), cli.FormatCount(p.Leads, "lead"),
		cli.FormatCount(p.Contacts, "contact"), p.OwnedContacts)
	addKept := func(n int, reason string) {
		if n > 0 {
			message += fmt.Sprintf("Would keep %s %s.\n", cli.FormatCount(n, "inactive contact"), reason)
		}
	}
	addKept(p.KeptBlocked, "while blocked")
	addKept(p.KeptForConversations, "until their conversations are deleted (rondo cluster retention --closed)")
	addKept(p.KeptForHistory, "until their events are deleted (rondo cluster retention --history)")
	if p.Partial {
		message += "Counting ran out of time, so the real numbers may be higher.\n"
	}
	return strings.TrimSuffix(message, "\n")
}
