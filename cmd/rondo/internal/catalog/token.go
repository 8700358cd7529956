package catalog

// Token is an API token. It has no Fields, because a dedicated command creates it together with
// its secret, and manifests never contain tokens.
var Token = &Noun{Name: "token", Plural: "tokens", Columns: []Column{
	Plain("ID", "/id"), Plain("NAME", "/name"), Plain("ROLE", "/role"), Plain("AGENT", "/agent"), Plain("INBOXES", "/inboxes"), Plain("TEAMS", "/teams"),
	Moment("EXPIRES", "/expires_at"), Ago("USED", "/last_used_at"),
}}
