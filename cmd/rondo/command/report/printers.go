package report

// The printers that rondo mcp shares with the commands, so that an assistant reads what a person does.
var (
	PrintOverview     = showOverview
	PrintProblems     = showProblems
	PrintTurns        = showTurnsReport
	PrintWaitingTimes = showWaitingTimeReport
	Groupings         = groupings // those that PrintWaitingTimes accepts
)
