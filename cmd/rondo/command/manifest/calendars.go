package manifest

import (
	"context"
	"net/http"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A team's calendar is a resource of its own, because it can be saved only after its host is allowed. The API has no list of
// calendars, no revisions for them and no PATCH.

// asCalendarView gives a response the form of other resources, or the error that they would have.
func asCalendarView(response cli.Doc) (cli.Doc, error) {
	switch {
	case response["host"] == nil:
		return nil, &client.Problem{Status: http.StatusNotFound, Code: "not_found", Detail: "the team has no calendar"}
	case response["corrections"] == nil:
		const detail = "only the team's supervisors and admins can read its calendar's corrections"
		return nil, &client.Problem{Status: http.StatusForbidden, Code: "not_permitted", Detail: detail}
	}
	return catalog.Merge(response, cli.Doc{"id": response["team"]}), nil
}

func listCalendars(ctx context.Context, c *client.Client) (views []cli.Doc, err error) {
	teams, err := ListAll(ctx, c, catalog.Team)
	var calendars []reference
	for _, team := range teams {
		calendars = append(calendars, reference{catalog.Calendar, cli.FormatValue(team["id"])})
	}
	read := responses{}
	if err := read.readViews(ctx, c, calendars); err != nil {
		return nil, err
	}
	for _, calendar := range calendars {
		view, err := read.get(calendar)
		if err == nil {
			views = append(views, view)
		} else if !client.IsNotFound(err) {
			return nil, err
		}
	}
	return views, err
}

// planCalendar completes a step's body, and reports what it lacks. view is nil for a new calendar.
func (p *Plan) planCalendar(s *Step, view cli.Doc) {
	p.addMissingSecrets(s, view)
	if view == nil && len(secretSources(s.resource.Doc)) == 0 {
		p.addFieldError(s.resource, catalog.CalendarURL, "required for a new calendar: use env:VARIABLE or the path of a file with the URL")
	}
	if s.body["zone"] == nil {
		p.addFieldError(s.resource, "/zone", "a time zone is required, such as Europe/Berlin")
	}
	s.body["keep_url"] = view != nil
	if s.body["corrections"] == nil {
		s.body["corrections"] = cli.Doc{} // omitted ones would stay
	}
}
