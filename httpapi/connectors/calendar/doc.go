// Package calendar marks agents as absent while their calendar feeds show them out of office.
//
// The leader fetches the feeds every FetchInterval and commits fsm.NoteCalendar when an absence
// starts, ends or moves. Upcoming events are held only in memory, and a new leader fetches them
// again. Package fsm decides precedence between a calendar and a manually set status.
//
// The HTTP client restricts the hosts. MaxFetches and MaxFeedBytes limit the requests.
//
// Invariant: a feed's URL is a secret, and never appears in plain text in a log or in the state.
package calendar
