package main

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/hours"
)

// foreignLinks are older names whose data is that of a zone in another country.
var foreignLinks = []string{"Africa/Asmera", "Africa/Timbuktu", "America/Coral_Harbour", "Pacific/Ponape", "Pacific/Truk", "Pacific/Yap"}

// writeCountries lists each country's time zones. zone.tab lacks older names such as Asia/Calcutta, so those get the country
// of the zones with the same data, if that is one country.
func writeCountries(dir string, data hours.ZoneData) error {
	table, err := os.ReadFile(filepath.Join(dir, "zone.tab"))
	if err != nil {
		return err
	}
	listed, byData := map[string]string{}, map[string][]string{}
	for line := range strings.Lines(string(table)) {
		if columns := strings.Fields(line); len(columns) >= 3 && line[0] != '#' {
			country, zone := columns[0], columns[2]
			listed[zone] = country
			byData[string(data.Files[zone])] = append(byData[string(data.Files[zone])], country)
		}
	}
	zones := map[string][]string{}
	for _, zone := range slices.Sorted(maps.Keys(data.Files)) {
		countries := slices.Compact(slices.Clone(byData[string(data.Files[zone])]))
		if listed[zone] != "" {
			countries = []string{listed[zone]}
		}
		namesPlace := strings.Contains(zone, "/") // CET has the data of Brussels, but does not mean Belgium
		if len(countries) == 1 && namesPlace && !slices.Contains(foreignLinks, zone) {
			zones[countries[0]] = append(zones[countries[0]], zone)
		}
	}
	var out bytes.Buffer
	for _, country := range slices.Sorted(maps.Keys(zones)) {
		fmt.Fprintln(&out, country, strings.Join(zones[country], " "))
	}
	return os.WriteFile(outputDir+"zone_countries.txt", out.Bytes(), 0o600)
}
