package resource

// The printers that rondo mcp shares with the commands, so that an assistant reads what a person does.
var (
	PrintConversationChange = showAction
	PrintHoldings           = showOwnedResources
	PrintPresence           = showPresence
	PrintPreview            = showPreview
	PrintTable              = printTable
)
