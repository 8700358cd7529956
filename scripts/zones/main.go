// Command zones refreshes the time zone data in fsm/input/hours from a zoneinfo directory and from
// CLDR's list of Windows time zones.
//
// It downloads nothing: run it through scripts/refresh.
package main

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/format"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/rondohq/rondo/fsm/input/hours"
)

const outputDir = "fsm/input/hours/"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "zones:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 2 {
		return errors.New("usage: zones ZONEINFO-DIRECTORY windowsZones.json")
	}
	data, err := hours.ReadZoneData(os.DirFS(args[0]))
	if err != nil {
		return err
	}
	if err := checkReplacesEmbedded(data); err != nil {
		return err
	}
	return errors.Join(writeArchive(data), writeVersion(data.Version), writeCountries(args[0], data), addWindowsZones(args[1]))
}

// checkReplacesEmbedded rejects older data, and data without a name that a stored schedule may use.
func checkReplacesEmbedded(data hours.ZoneData) error {
	if data.Version < hours.Version {
		return fmt.Errorf("%s is older than the embedded %s: run apt-get update", data.Version, hours.Version)
	}
	embedded, err := zip.OpenReader(outputDir + "zoneinfo.zip")
	if err != nil {
		return err
	}
	defer embedded.Close()
	for _, f := range embedded.File {
		if data.Files[f.Name] == nil {
			return fmt.Errorf("%s lacks the time zone %s", data.Version, f.Name)
		}
	}
	return nil
}

func writeArchive(data hours.ZoneData) error {
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(data.Files)) {
		file, err := archive.Create(name)
		if err != nil {
			return err
		}
		if _, err := file.Write(data.Files[name]); err != nil {
			return err
		}
	}
	if err := errors.Join(archive.SetComment(data.Version), archive.Close()); err != nil {
		return err
	}
	return os.WriteFile(outputDir+"zoneinfo.zip", out.Bytes(), 0o600)
}

func writeVersion(version string) error {
	return editSource("zones.go", func(source []byte) []byte {
		return regexp.MustCompile(`const Version = ".*"`).ReplaceAll(source, fmt.Appendf(nil, "const Version = %q", version))
	})
}

// addWindowsZones adds and updates names, but removes none, because old calendars still use them.
func addWindowsZones(path string) error {
	var cldr struct {
		Supplemental struct {
			WindowsZones struct {
				MapTimezones []struct{ MapZone map[string]string }
			}
		}
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, &cldr); err != nil {
		return err
	}
	entries := cldr.Supplemental.WindowsZones.MapTimezones
	if len(entries) == 0 {
		return fmt.Errorf("%s lists no time zones", path)
	}
	return editSource("windows_zones.go", func(source []byte) []byte {
		zones := map[string]string{}
		for _, pair := range regexp.MustCompile(`"(.+)": +"(.+)",`).FindAllStringSubmatch(string(source), -1) {
			zones[pair[1]] = pair[2]
		}
		for _, entry := range entries {
			if entry.MapZone["_territory"] == "001" { // the default for all countries
				zones[entry.MapZone["_other"]] = entry.MapZone["_type"]
			}
		}
		source = source[:bytes.IndexByte(source, '{')+1]
		for _, name := range slices.Sorted(maps.Keys(zones)) {
			source = fmt.Appendf(source, "\n%q: %q,", name, zones[name])
		}
		return append(source, "\n}\n"...)
	})
}

func editSource(name string, edit func([]byte) []byte) error {
	source, err := os.ReadFile(outputDir + name)
	if err != nil {
		return err
	}
	source, err = format.Source(edit(source))
	if err != nil {
		return err
	}
	return os.WriteFile(outputDir+name, source, 0o600)
}
