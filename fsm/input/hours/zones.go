package hours

import (
	"archive/zip"
	"bytes"
	_ "embed" // the zones
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Version is the version of the embedded IANA time zone database. Versions are compared as
// strings. For the version in use, see DataVersion.
const Version = "2026f"

// zoneFile is the embedded database. scripts/refresh writes it, and Version.
//
//go:embed zoneinfo.zip
var zoneFile []byte

var zones = sync.OnceValues(func() (*zip.Reader, error) {
	return zip.NewReader(bytes.NewReader(zoneFile), int64(len(zoneFile)))
})

var loaded sync.Map // name to *time.Location; there are some 600

// An UnknownZoneError reports an unknown time zone name, with suggestions.
type UnknownZoneError struct {
	Name        string
	Suggestions []string // up to three, best first
}

// Error implements error.
func (e *UnknownZoneError) Error() string {
	hint := "use a name such as Europe/Berlin or America/New_York"
	if fixed := fixedZone(e.Name); fixed != "" {
		hint = fmt.Sprintf("did you mean %s? That is %s, because this database counts hours west of Greenwich; a name such as Europe/Berlin also follows daylight saving time", fixed, e.Name)
	} else if len(e.Suggestions) > 0 {
		hint = "did you mean " + strings.Join(e.Suggestions, " or ") + "?"
	}
	return fmt.Sprintf("unknown time zone %q (time zone database %s); %s", e.Name, DataVersion(), hint)
}

var offset = regexp.MustCompile(`^(?i:GMT|UTC)?([+-])0?([0-9]{1,2})(?::?00)?$`)

// fixedZone returns the IANA name for an offset such as GMT+1 or +01:00, or "". The sign is
// inverted: Etc/GMT-1 is east of Greenwich.
func fixedZone(name string) string {
	found := offset.FindStringSubmatch(name)
	if found == nil {
		return ""
	}
	hours, err := strconv.Atoi(found[2])
	east := found[1] == "+"
	if err != nil || hours == 0 || east && hours > 14 || !east && hours > 12 {
		return ""
	}
	sign := "+"
	if east {
		sign = "-"
	}
	return "Etc/GMT" + sign + strconv.Itoa(hours)
}

// LoadZone returns the time zone with the given IANA name. It is safe for concurrent use. Any error
// is an *UnknownZoneError, unless the binary is corrupt.
func LoadZone(name string) (*time.Location, error) {
	if zone, ok := loaded.Load(name); ok {
		return zone.(*time.Location), nil //nolint:forcetypeassert // nothing else is stored
	}
	if data := newerData.Load(); data != nil && data.Files[name] != nil {
		return parseAndCacheZone(name, data.Files[name])
	}
	files, err := zones()
	if err != nil {
		return nil, fmt.Errorf("open the time zones: %w", err)
	}
	for _, f := range files.File {
		if f.Name == name && !f.FileInfo().IsDir() {
			return load(f)
		}
	}
	return nil, &UnknownZoneError{store.TruncateText(name), suggestZones(files, name)}
}

func load(f *zip.File) (*time.Location, error) {
	r, err := f.Open()
	if err != nil {
		return nil, fmt.Errorf("open time zone %s: %w", f.Name, err)
	}
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("read time zone %s: %w", f.Name, err)
	}
	return parseAndCacheZone(f.Name, data)
}

func parseAndCacheZone(name string, data []byte) (*time.Location, error) {
	zone, err := time.LoadLocationFromTZData(name, data)
	if err != nil {
		return nil, fmt.Errorf("read time zone %s: %w", name, err)
	}
	loaded.Store(name, zone)
	return zone, nil
}

const maxZoneBytes = 64

// suggestZones returns the closest zone names, matching on the city first.
func suggestZones(files *zip.Reader, name string) []string {
	const limit = 3
	type guess struct {
		name string
		off  int
	}
	asked := normalizeZoneName(name[strings.LastIndexByte(name, '/')+1:])
	if asked == "" || len(name) > maxZoneBytes {
		return nil
	}
	var list []guess
	for _, f := range files.File {
		if f.FileInfo().IsDir() {
			continue
		}
		city := normalizeZoneName(f.Name[strings.LastIndexByte(f.Name, '/')+1:])
		off := store.EditDistance(asked, city)
		if len(asked) >= 4 && strings.Contains(city, asked) {
			off = min(off, 1)
		}
		if off*3 <= len(asked) { // allow at most one typo in three letters
			if strings.EqualFold(f.Name, name) {
				off = -1
			}
			list = append(list, guess{f.Name, off})
		}
	}
	slices.SortStableFunc(list, func(a, b guess) int { return a.off - b.off })
	var names []string
	for _, g := range list[:min(limit, len(list))] {
		names = append(names, g.name)
	}
	return names
}

func normalizeZoneName(name string) string {
	return strings.Map(func(r rune) rune {
		if r == ' ' || r == '_' || r == '-' {
			return -1
		}
		return r
	}, strings.ToLower(name))
}
