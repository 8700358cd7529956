package importer

import "testing"

func TestOnlyANewFamilyNameIsARename(t *testing.T) {
	for _, c := range []struct {
		had, row, email string
		want            bool
	}{
		{"Sara Meier", "Sara Lind", "sm", true},
		{"Sara Meier", "Dr. Sara von Lind", "sm", true},
		{"Meier, Sara", "Lind, Sara", "sm", true},
		{"Sara Meier, PhD", "Sara\u200f Lind", "sm", true},
		{"Sara Meier", "Sara Lind", "info", false},
		{"Sara Meier", "Sara Lind", "Sales-DE", false},
		{"Dr. Ann Gomez", "Dr. Bob Lopez", "clinic", false},
		{"Mr Smith", "Mr Jones", "clinic", false},
		{"Mr John Smith", "Mrs John Smith", "smith", false},
		{"Gomez, Ann", "Gomez, Bob", "gomez", false},
		{"John Roe", "John Roe, Jr.", "roe", false},
		{"J. Roe", "J. Doe", "j", false},
		{"Ann Marie Lee", "Ann Sophie Lee", "lee", false},
		{"José María Gil", "José Luis Paz", "jose", false},
		{"山田 太郎", "山田 花子", "yamada", false},
		{"김 민준", "김 서연", "kim", false},
	} {
		address := []string{c.email + "@example.com"}
		existing, row := person{Name: c.had, Addresses: address}, person{Name: c.row, Addresses: address}
		if contact, agent := isSameContactByAddress(existing, row, false), isSameAgent(existing, row, false, false); contact != c.want || agent != c.want {
			t.Errorf("%s and %s at %s: same contact %t, same agent %t", c.had, c.row, address, contact, agent)
		}
	}
}
