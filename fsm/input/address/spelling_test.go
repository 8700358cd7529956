package address

import "testing"

func TestTwoSpellingsOfANumber(t *testing.T) {
	for _, c := range []struct {
		a, b   string
		isSame bool
	}{
		{"+551187654321", "+5511987654321", true},
		{"+5215512345678", "+525512345678", true},
		{"+5491123456789", "+541123456789", true},
		{"whatsapp:5493511234567", "+54 351 123-4567", true},
		{"+551134567890", "+5511934567890", false}, // a landline, and somebody's mobile
		{"+551187654321", "+5521987654321", false},
	} {
		a, b := Normalizer{}.Normalize(c.a), Normalizer{}.Normalize(c.b)
		if (a == b) != c.isSame {
			t.Errorf("%s is %s, and %s is %s", c.a, a, c.b, b)
		}
		if again := (Normalizer{}).Normalize(a); again != a {
			t.Errorf("the normal form %s becomes %s", a, again)
		}
	}
}

func TestNumberIsDialedAsWritten(t *testing.T) {
	for written, want := range map[string]string{
		"+54 9 11 2345-6789": "+5491123456789", "011 15 2345-6789": "+5491123456789", "+54 11 4345-6789": "+541143456789",
		"+551187654321": "+551187654321", "+49 151 23456789": "+4915123456789",
	} {
		if got := AsDialed(written, Normalizer{Region: "AR"}.Normalize(written)); got != want {
			t.Errorf("%s is dialed as %s, want %s", written, got, want)
		}
	}
}
