package hours

import "testing"

func TestCountryOfZone(t *testing.T) {
	for zone, want := range map[string]string{
		"Europe/Berlin": "DE", "Europe/Copenhagen": "DK", "America/Toronto": "CA", "America/Chicago": "US",
		"Asia/Calcutta": "IN", "Europe/Kiev": "UA", // browsers report these older names
		"UTC": "", "Etc/GMT+1": "", "CET": "", "EST": "", "DE": "", "": "",
	} {
		if got := CountryOfZone(zone); got != want {
			t.Errorf("%q: got %q, want %q", zone, got, want)
		}
	}
}
