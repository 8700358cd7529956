package render

import (
	"reflect"
	"testing"
)

// TestLeafCacheKnowsEveryRoutingField fails for a new field, which a cached leaf would lack although
// its event has it.
func TestLeafCacheKnowsEveryRoutingField(t *testing.T) {
	if n := reflect.TypeFor[routingView]().NumField(); n != 13 {
		t.Errorf("routingView has %d fields: add the new one to the condition in LeafEncoder.addRouting, and update this number", n)
	}
}
