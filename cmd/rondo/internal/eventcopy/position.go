package eventcopy

import (
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"
)

// positionDigits is the number of decimal digits in an event's 32-bit number within its log
// entry.
const positionDigits = 10

// eventPosition converts an event id to a number that sorts in event order: 1042.3 becomes
// 1042.0000000003.
func eventPosition(id string) (pgtype.Numeric, error) {
	entry, number, _ := strings.Cut(id, ".")
	n, err := strconv.ParseUint("0"+number, 10, 32)
	if _, wrong := strconv.ParseUint(entry, 10, 64); err != nil || wrong != nil {
		return pgtype.Numeric{}, fmt.Errorf("invalid event id %q", id)
	}
	digits, _ := new(big.Int).SetString(fmt.Sprintf("%s%0*d", entry, positionDigits, n), 10)
	return pgtype.Numeric{Int: digits, Exp: -positionDigits, Valid: true}, nil
}
