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
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
)

// Limits of a mailbox's settings.
const (
	MaxFolders         = 8 // and as many sent folders
	MinPollSeconds     = 5
	DefaultPollSeconds = 30
	MaxPollSeconds     = 3600
)

const (
	// SentFolderOff is the value of sent_folder that ignores the sent folder.
	SentFolderOff = ingest.SentFolderOff

	requestTimeout = time.Minute
)

// IsPolled reports whether a kind of connector reads a mailbox.
func IsPolled(kind string) bool { return kind == fsm.IMAPKind || kind == fsm.Microsoft365Kind }

// RequiredSettingsAndSecrets returns the settings and secrets without which a mailbox cannot be read.
func RequiredSettingsAndSecrets(kind string, setting func(name string) string) (settings, secrets []string) {
	if kind == fsm.Microsoft365Kind {
		return []string{"mailbox", "tenant", "client_id"}, []string{"client_secret"}
	}
	settings = []string{"server", "username"}
	if user := setting("username"); user != "" && !strings.Contains(user, "@") {
		settings = append(settings, "own")
	}
	more, secrets := oauth.RequiredSettingsAndSecrets(setting("auth"))
	return append(settings, more...), secrets
}

// A mailSource is a mail server. Its errors are *failure, and it is not safe for concurrent use.
type mailSource interface {
	// listNewMail returns the mail that a folder has received since from. If from is empty or no longer
	// valid, it scans the folder for mail received since the given time, and may return older mail.
	listNewMail(ctx context.Context, f folder, from folderBookmark, since time.Time) (folderListing, error)

	// fetchInto adds emails to the listing that listNewMail has just returned, by their IMAP UIDs.
	fetchInto(ctx context.Context, found *folderListing, uids []uint32) error

	// completeHeader adds the header fields that list left out.
	completeHeader(ctx context.Context, it *mailItem) error

	// fetchContent returns the subject and the text. With an error, it returns what it could read, or nil.
	fetchContent(ctx context.Context, it mailItem) (*connectors.Content, error)

	close()
}

// A folder is a folder to read. An empty name means the server's own inbox or sent folder.
type folder struct {
	name string
	sent bool

	isExtra bool // a sent folder besides the first
}

// key identifies the folder in a position. The sent folder keeps its key if it is renamed.
func (f folder) key() string {
	if f.isExtra {
		return extraSentPrefix + shortHash(f.name)
	}
	if f.sent {
		return "sent"
	}
	return "in:" + shortHash(cmp.Or(strings.ToLower(f.name), "inbox"))
}

// A folderListing is the new mail of one folder.
type folderListing struct {
	items      []mailItem
	unreadable []unreadableEmail
	next       folderBookmark // empty if the mailbox has no sent folder yet
	scanned    bool
}

// A mailItem is an email in a listing.
type mailItem struct {
	connectors.Mail
	id string // the server's id, if completeHeader needs it

	uid    uint32         // with IMAP
	folder folderBookmark // in which uid is valid

	arrived time.Time // Received, or the Date field if a migration has reset Received
	scanned bool      // a scan found it, so it may have been read before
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
	if name := c.Setting("sent_folder"); name != SentFolderOff {
		list = append(list, folder{name: name, sent: true})
	}
	return list
}

func pollInterval(c store.Connector) time.Duration {
	seconds, _ := strconv.Atoi(c.Setting("poll_seconds")) // validated when it was set
	return time.Duration(max(cmp.Or(seconds, DefaultPollSeconds), MinPollSeconds)) * time.Second
}

// newSource returns the source for a connector, without connecting to it.
func (sup *Supervisor) newSource(c store.Connector) (mailSource, error) {
	settings, names := RequiredSettingsAndSecrets(c.Kind, c.Setting)
	for _, name := range settings {
		if c.Setting(name) == "" {
			return nil, newPollError(reasonNotConfigured, "the setting %s is missing; enter it", name)
		}
	}
	secrets := map[string]string{}
	for _, name := range names {
		text, err := sup.DecryptSecret(c, name)
		switch {
		case err != nil:
			return nil, newPollError(reasonNoSecretKey, "the leader cannot decrypt the secret %s; run rondo connector key", name)
		case text == "":
			return nil, newPollError(reasonNotConfigured, "the secret %s is missing; enter it", name)
		}
		secrets[name] = text
	}
	if c.Kind == fsm.Microsoft365Kind {
		return newGraphSource(sup.client, c, secrets), nil
	}
	return newIMAPSource(sup, c, secrets)
}
