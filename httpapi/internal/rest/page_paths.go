package rest

// Paths of the console's page and its assets.
const (
	ConsolePage  = "/"
	ConsoleFiles = "/console/"
)

// The sign-in pages. Each is self-contained and uses the public API.
const (
	SignInPage   = "/sign-in"
	PasswordPage = "/set-password"
	SignedInPage = "/signed-in"
	ChangePage   = "/change-password"
	ResetPage    = "/reset-password"
)

// An HTMLPage is an HTML response.
type HTMLPage RawBody
