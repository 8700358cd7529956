package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// OwnPreferences returns the notifications in a view of an agent's preferences, without the channels that only
// follow a notifier's default. It modifies the view.
func OwnPreferences(view cli.Doc) cli.Doc {
	notifications, _ := view["notifications"].(cli.Doc)
	choices, _ := view["chosen"].(cli.Doc)
	for kind, value := range notifications {
		channels, _ := value.(cli.Doc)
		chosen, _ := choices[kind].(cli.Doc)
		for _, channel := range []string{"slack", "email"} {
			if chosen[channel] == nil {
				delete(channels, channel)
			}
		}
	}
	return notifications
}
