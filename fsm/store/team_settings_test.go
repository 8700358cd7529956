package store

import (
	"encoding/json"
	"reflect"
	"regexp"
	"testing"
)

type exampleSettings struct {
	Seconds *uint32 `json:"seconds,omitempty" cbor:"200,keyasint,omitempty" since:"10" max:"60"`
	Switch  *bool   `json:"switch,omitempty" cbor:"201,keyasint,omitempty" since:"10"`
}

func TestPlainSettingsHaveTheirTags(t *testing.T) {
	const tags = `^json:"\w+,omitempty" cbor:"2\d\d,keyasint,omitempty" since:"\d+"`
	patterns := map[string]string{"*uint32": tags + ` max:"\d+"$`, "*bool": tags + "$"}
	for _, typ := range []reflect.Type{reflect.TypeFor[PlainTeamSettings](), reflect.TypeFor[exampleSettings]()} {
		for field := range typ.Fields() {
			if pattern, ok := patterns[field.Type.String()]; !ok || !regexp.MustCompile(pattern).MatchString(string(field.Tag)) {
				t.Errorf("%s does not have the type and tags of the example in fsm/store/team_settings.go", field.Name)
			}
		}
	}
}

func TestPlainSettingsAreOmittedShownAndChecked(t *testing.T) {
	for want, settings := range map[string]exampleSettings{
		`{}`:                           OmitUnsetSettings(exampleSettings{new(uint32), new(bool)}),
		`{"seconds":5,"switch":true}`:  OmitUnsetSettings(exampleSettings{new(uint32(5)), new(true)}),
		`{"seconds":5,"switch":false}`: ShowUnsetSettings(exampleSettings{Seconds: new(uint32(5))}),
	} {
		if got := string(Must(json.Marshal(settings))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for seconds, valid := range map[uint32]bool{60: true, 61: false} {
		var check Validator
		if CheckPlainSettings(&check, exampleSettings{Seconds: &seconds}); (check.Err() == nil) != valid {
			t.Errorf("%d seconds: got %v", seconds, check.Err())
		}
	}
}
