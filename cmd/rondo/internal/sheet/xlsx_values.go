package sheet

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// cellText returns the text of a cell, given its stored value, type and style.
func (w *workbook) cellText(stored, kind, style string) (string, error) {
	switch kind {
	case "s":
		at, err := strconv.Atoi(strings.TrimSpace(stored))
		if err != nil || at < 0 || at >= len(w.sharedStrings) {
			return "", fmt.Errorf("the workbook is damaged: shared string %.20q is missing", stored)
		}
		return w.sharedStrings[at], nil
	case "b":
		return strconv.FormatBool(stored == "1" || stored == "true"), nil
	case "", "n":
		format := ""
		if at, _ := strconv.Atoi(style); at >= 0 && at < len(w.formats) {
			format = w.formats[at]
		}
		return w.formatNumber(stored, format), nil
	}
	return stored, nil // an inline string, a formula's text, an ISO date or an error
}

// dateFormat stands for every format that shows a date or a time.
const dateFormat = "date"

var (
	// formatDecorationPattern matches the parts of a number format that do not determine its kind.
	formatDecorationPattern = regexp.MustCompile(`"[^"]*"|\\.|_.|\[[^\]]*\]|(?i:general|e[+-])`)
	// digitFormat matches formats that pad or group the digits of an integer, such as +0 or 00000.
	digitFormat = regexp.MustCompile(`^\+?[-0# ()]+$`)
)

// classifyNumberFormat returns dateFormat, a digitFormat or "" for the id of a number format.
func classifyNumberFormat(id string, custom map[string]string) string {
	code, isCustom := custom[id]
	if n, _ := strconv.Atoi(id); !isCustom && (n >= 14 && n <= 22 || n >= 27 && n <= 36 || n >= 45 && n <= 47 || n >= 50 && n <= 58) {
		return dateFormat
	}
	if strings.ContainsAny(strings.ToLower(formatDecorationPattern.ReplaceAllString(code, "")), "ymdhs") {
		return dateFormat
	}
	if code = strings.NewReplacer(`"`, "", `\`, "").Replace(code); digitFormat.MatchString(code) && len(code) <= 40 {
		return code
	}
	return ""
}

// Limits of Excel's numbers.
const (
	maxExactNumber = 1e15    // it keeps 15 digits
	lastSerial     = 2958466 // the day after 9999-12-31
)

// formatNumber formats a stored number. A phone number keeps the plus and the leading zeros that its
// format shows. One that has lost digits is in scientific notation, so that callers can reject it.
func (w *workbook) formatNumber(stored, format string) string {
	n, err := strconv.ParseFloat(strings.TrimSpace(stored), 64)
	switch {
	case err != nil:
		return stored
	case format == dateFormat && n >= 0 && n < lastSerial:
		return w.formatDate(n)
	case math.Abs(n) >= maxExactNumber:
		return strconv.FormatFloat(n, 'E', -1, 64)
	case n < 0 || n != math.Trunc(n):
		return strconv.FormatFloat(n, 'g', 15, 64)
	}
	digits := fmt.Sprintf("%0*d", strings.Count(format, "0"), int64(n))
	if strings.HasPrefix(format, "+") {
		return "+" + digits
	}
	return digits
}

// formatDate formats a serial day number as ISO 8601, without a zone.
func (w *workbook) formatDate(serial float64) string {
	epoch := time.Date(1899, time.December, 30, 0, 0, 0, 0, time.UTC)
	if w.from1904 {
		epoch = time.Date(1904, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	days, fraction := math.Modf(serial)
	at := epoch.AddDate(0, 0, int(days)).Add(time.Duration(fraction * float64(24*time.Hour)).Round(time.Millisecond))
	if fraction == 0 {
		return at.Format(time.DateOnly)
	}
	return at.Format("2006-01-02 15:04:05.999")
}

// escapePattern matches the form in which a workbook stores characters that XML does not allow.
var escapePattern = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

func unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return escapePattern.ReplaceAllStringFunc(text, func(code string) string {
		r, _ := strconv.ParseUint(code[2:6], 16, 16)
		return string(rune(r))
	})
}
