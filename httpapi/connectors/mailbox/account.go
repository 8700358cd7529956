package mailbox

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
)

// Limits of a mailbox's settings.
const (
	MaxFolders         = 8 // besides the sent folder
	MinPollSeconds     = 5
	DefaultPollSeconds = 30
	MaxPollSeconds     = 3600
)

const (
	// SentOff is the value of sent_folder that ignores the sent folder.
	SentOff = "off"

	requestTimeout = time.Minute
)

// Polled reports whether a kind of connector reads a mailbox.
func Polled(kind string) bool { return kind == fsm.IMAPKind || kind == fsm.Microsoft365Kind }

// Required returns the settings and secrets without which a mailbox cannot be read.
func Required(kind string, setting func(name string) string) (settings, secrets []string) {
	if kind == fsm.Microsoft365Kind {
		return []string{"mailbox", "tenant", "client_id"}, []string{"client_secret"}
	}
	settings = []string{"server", "username"}
	if user := setting("username"); user != "" && !strings.Contains(user, "@") {
		settings = append(settings, "own")
	}
	more, secrets := oauth.Required(setting("auth"))
	return append(settings, more...), secrets
}

// A source is a mail server. Its errors are *failure, and it is not safe for concurrent use.
type source interface {
	// list returns the mail that a folder has received since from. If from is empty or no longer
	// valid, it scans the folder for mail received since the given time, and may return older mail.
	list(ctx context.Context, f folder, from bookmark, since time.Time) (listing, error)

	// fetchInto adds emails to the listing that list has just returned, by their IMAP UIDs.
	fetchInto(ctx context.Context, found *listing, uids []uint32) error

	// complete adds the header fields that list left out.
	complete(ctx context.Context, it *item) error

	close()
}

// A folder is a folder to read. An empty name means the server's own inbox or sent folder.
type folder struct {
	name string
	sent bool
}

// key identifies the folder in a position. The sent folder keeps its key if it is renamed.
func (f folder) key() string {
	if f.sent {
		return "sent"
	}
	return "in:" + shortHash(cmp.Or(strings.ToLower(f.name), "inbox"))
}

// A listing is the new mail of one folder.
type listing struct {
	items   []item
	unread  []unread
	next    bookmark // empty if the mailbox has no sent folder yet
	scanned bool
}

// An item is an email in a listing.
type item struct {
	connectors.Mail
	id string // the server's id, if complete needs it

	arrived time.Time // Received, or the Date field if a migration has reset Received
}

// FolderNames splits the setting folders.
func FolderNames(setting string) (names []string) {
	for name := range strings.SplitSeq(setting, ",") {
		if name = strings.TrimSpace(name); name != "" {
			names = append(names, name)
		}
	}
	return names
}

func foldersOf(c store.Connector) (list []folder) {
	for _, name := range FolderNames(c.Setting("folders")) {
		list = append(list, folder{name: name})
	}
	if len(list) == 0 {
		list = append(list, folder{})
	}
	if name := c.Setting("sent_folder"); name != SentOff {
		list = append(list, folder{name: name, sent: true})
	}
	return list
}

func intervalOf(c store.Connector) time.Duration {
	seconds, _ := strconv.Atoi(c.Setting("poll_seconds")) // validated when it was set
	return time.Duration(max(cmp.Or(seconds, DefaultPollSeconds), MinPollSeconds)) * time.Second
}

// open returns the source for a connector, without connecting to it.
func (k *Keeper) open(c store.Connector) (source, error) {
	settings, names := Required(c.Kind, c.Setting)
	for _, name := range settings {
		if c.Setting(name) == "" {
			return nil, fail(notSetUp, "the setting %s is missing; enter it", name)
		}
	}
	secrets := map[string]string{}
	for _, name := range names {
		text, err := k.Open(c, name)
		switch {
		case err != nil:
			return nil, fail(noSecretKey, "the leader cannot decrypt the secret %s; run rondo connector key", name)
		case text == "":
			return nil, fail(notSetUp, "the secret %s is missing; enter it", name)
		}
		secrets[name] = text
	}
	if c.Kind == fsm.Microsoft365Kind {
		return newGraph(k.client, c, secrets), nil
	}
	return newIMAP(k, c, secrets)
}
