package rest

import (
	"slices"
	"strings"
	"testing"
)

// TestParseETags covers every form in which proxies pass an ETag back.
func TestParseETags(t *testing.T) {
	for list, want := range map[string][]uint64{
		`"17"`: {17}, `W/"17"`: {17}, `"17-gzip"`: {17}, `"17--gzip"`: {17}, `W/"17-br"`: {17}, ` "3" ,, W/"4",`: {3, 4},
		`17`: nil, `w/"17"`: nil, `"abc"`: nil, `""`: nil, `"3" "4"`: nil, ``: nil, `*`: nil, `"99999999999999999999"`: nil, `"18446744073709551616"`: nil,
		strings.Repeat(`"1",`, maxTags+1): nil,
	} {
		if got, err := parseETags(IfMatchHeader, list); !slices.Equal(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%s: %v, %v; want %v", list, got, err, want)
		}
	}
}
