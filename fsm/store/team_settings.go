package store

import (
	"reflect"
	"strconv"
	"strings"
)

// PlainTeamSettings are the team settings that are a number or a switch, and are off by default.
// The command, the row and the view embed this struct, and the CLI's flag and the console's control
// are generated from it. Settings that predate it have other stored forms, and stay where they are.
//
// A field is a *uint32 with a max tag, or a *bool. Its CBOR number is 200 or more, and its comment is
// its description in the API, the CLI and the console:
//
//	// How long something takes, up to 3600 seconds. The default is 0.
//	ExampleSeconds *uint32 `json:"example_seconds,omitempty" cbor:"200,keyasint,omitempty" since:"10" max:"3600"`
//
// Invariant: in a row, a setting that is 0 or false is nil, and no setting is modified in place.
type PlainTeamSettings struct {
	// Members become unavailable about 3 minutes after they close the console, and available again
	// when they open it. Members who never open it are not affected.
	AutomaticAway *bool `json:"automatic_away,omitempty" cbor:"203,keyasint,omitempty" since:"10"`
}

// CheckPlainSettings reports the settings that exceed their max tag.
func CheckPlainSettings[S any](check *Validator, settings S) {
	for field, value := range reflect.ValueOf(settings).Fields() {
		if n, ok := value.Interface().(*uint32); ok && n != nil {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if limit := Must(strconv.ParseUint(field.Tag.Get("max"), 10, 32)); uint64(*n) > limit {
				check.Add("/"+name, "out_of_range", "%d is out of range; it must be from 0 to %d", *n, limit)
			}
		}
	}
}

// OmitUnsetSettings returns settings with nil in place of 0 and false. Log entries, rows and events
// have this form, so an unused setting changes nothing that an older release reads or sends.
func OmitUnsetSettings[S any](settings S) S {
	for _, value := range reflect.ValueOf(&settings).Elem().Fields() {
		if !value.IsNil() && value.Elem().IsZero() {
			value.SetZero()
		}
	}
	return settings
}

// ShowUnsetSettings is the inverse of OmitUnsetSettings, for responses.
func ShowUnsetSettings[S any](settings S) S {
	for field, value := range reflect.ValueOf(&settings).Elem().Fields() {
		if value.IsNil() {
			value.Set(reflect.New(field.Type.Elem()))
		}
	}
	return settings
}
