package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutNumbering sets the default country for telephone numbers without a country code. An inbox
// can override it. The addresses of all contacts are then normalised again in the background.
type PutNumbering struct {
	// The country, as a two-letter ISO 3166 code such as `DE`. If null or omitted, numbers without
	// a country code are left as written.
	Region string `json:"phone_region" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (c PutNumbering) Check() error {
	var check store.Checker
	checkPhoneRegion(&check, "/phone_region", c.Region)
	return check.Err()
}

// checkPhoneRegion checks only the syntax. The proposing node checks the code against its
// numbering tables.
func checkPhoneRegion(check *store.Checker, pointer, region string) {
	letter := func(b byte) bool { return b >= 'A' && b <= 'Z' }
	if region != "" && (len(region) != 2 || !letter(region[0]) || !letter(region[1])) {
		check.Add(pointer, "country", "%q is not a country code; use the two upper-case letters of ISO 3166, such as DE", store.ClipText(region))
	}
}

func (PutNumbering) isAllowed(*Tx, store.Agent) bool { return false }

func (c PutNumbering) target(s *store.State) Target {
	return Target{"numbering", "phone_region", s.Settings.Numbering.Revision > 0, s.Settings.Numbering.Revision, true}
}

func (c PutNumbering) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Numbering
	if old.Region != c.Region {
		tx.Settings.Numbering = store.Numbering{Region: c.Region, Revision: tx.Seq}
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Numbering.Revision != 0}, nil
}
