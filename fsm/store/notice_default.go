package store

import "github.com/rondohq/rondo/fsm/feature"

// A notifier's setting that says what it sends to agents who have made no choice, and its values.
const (
	NotifySetting = "notify"
	NotifyOfWork  = "work"   // work that needs the agent, and alerts; nodes give it to a new notifier
	NotifyChosen  = "chosen" // nothing, as without the setting
)

// A defaultChannelsKey is a key in the index of the notifiers with NotifyOfWork.
type defaultChannelsKey uint32

func newDefaultChannelsCounter() Counter[defaultChannelsKey, Connector] {
	return newCounter(func(c *Connector) (defaultChannelsKey, bool) {
		return defaultChannelsKey(ChannelOfNotifierKind(c.Kind)), !c.Removed && c.Setting(NotifySetting) == NotifyOfWork
	})
}

// DefaultChannelsFor returns the notifiers' channels on which an agent gets a kind without having chosen them.
func (s *State) DefaultChannelsFor(agent *Agent, kind NoticeKind) (channels NotificationChannels) {
	if s.Connectors.defaults.Len() == 0 || !s.Has(feature.DefaultNotifications) {
		return 0
	}
	needsAgent := kind != NoticeReassigned && kind != NoticeUnassigned && kind != NoticeMessage && kind != NoticeFollowed
	hasMutedKind := agent.ChannelsFor(kind)&AllChannels == 0
	if !needsAgent || hasMutedKind || agent.Kind == Bot {
		return 0
	}
	for _, channel := range s.Connectors.defaults.Keys() {
		channels |= NotificationChannels(channel)
	}
	return channels &^ agent.DeclinedChannels(kind)
}

// DeclinedChannels returns the notifiers' channels that the agent has turned off for a kind.
func (a *Agent) DeclinedChannels(kind NoticeKind) NotificationChannels {
	return NotificationChannels(a.OptedOut>>OptInBitOffset(kind)<<ChannelsWidth) & optInChannels
}

// channelsOfNotice returns the channels of an agent's notice about an event. A message that reopens a conversation is new
// work, and a queue that has just begun to fill is no alert.
func (s *State) channelsOfNotice(agent *Agent, kind NoticeKind, event EventType) NotificationChannels {
	chosen := agent.ChannelsFor(kind)
	switch {
	case event == QueueWaiting:
		return chosen
	case event == ConversationReopened && kind == NoticeMessage:
		return chosen | s.DefaultChannelsFor(agent, NoticeAssigned)&^agent.DeclinedChannels(kind)
	default:
		return chosen | s.DefaultChannelsFor(agent, kind)
	}
}
