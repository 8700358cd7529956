package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
)

// A checked command can validate itself. Connectors, webhooks and retention are applied last, so
// they are validated locally first to avoid failing after the rest of a file has been applied.

type checked interface{ Check() error }

var commands = map[*catalog.Noun]func() checked{
	catalog.Connector: func() checked { return new(fsm.PutConnector) },
	catalog.Webhook:   func() checked { return new(fsm.PutWebhook) },
	catalog.History:   func() checked { return new(fsm.PutHistoryRetention) },
	catalog.Limits:    func() checked { return new(fsm.PutLimits) },
	catalog.Reports:   func() checked { return new(fsm.PutReportSettings) },
	catalog.Retention: func() checked { return new(fsm.PutRetention) },
}

// judge records the validation errors that the cluster would return for a step.
func (p *Plan) judge(s Step) error {
	command, judged := commands[s.thing.Noun]
	if !judged {
		return nil
	}
	put := command()
	body, err := json.Marshal(catalog.Merge(s.body, cli.Doc{"id": s.ID}))
	if err == nil {
		err = json.Unmarshal(body, put)
	}
	if err != nil {
		return fmt.Errorf("validate the fields: %w", err)
	}
	var no *store.Rejection
	if errors.As(put.Check(), &no) {
		for _, f := range no.Fields {
			p.slip(s.thing, f.Pointer, f.Detail)
		}
		return nil
	}
	switch c := put.(type) {
	case *fsm.PutConnector:
		guide, _ := setupguide.To(c.Kind)
		for _, f := range guide.Check(c.Settings, c.Secrets) {
			at := "/settings/"
			if f.Secret {
				at = catalog.ConnectorSecrets + "/"
			}
			p.slip(s.thing, at+f.Name, f.Says)
		}
	case *fsm.PutLimits:
		// The API reads 0 as the default. A user who means "no limit" would lower the limit instead.
		for _, f := range catalog.Limits.Fields {
			if value, _ := cli.Get(s.thing.Doc, f.Pointer); cli.Text(value) == "0" {
				p.slip(s.thing, f.Pointer, "a limit cannot be 0 or switched off: use a positive number, or null for the default")
			}
		}
	case *fsm.PutRetention:
		if archive := s.thing.Doc["archive"]; archive != nil && c.ClosedDays == 0 {
			p.slip(s.thing, "/archive", "has no effect without closed_days: set closed_days or remove archive")
		}
	}
	return nil
}

// inOneLine compacts a connector's JSON mapping to the single-line form that the cluster stores.
func inOneLine(connector cli.Doc) {
	const pointer = "/settings/" + ingest.MappingSetting
	mapping, _ := cli.Get(connector, pointer)
	text, _ := mapping.(string)
	var line bytes.Buffer
	if json.Compact(&line, []byte(text)) == nil {
		cli.Set(connector, pointer, line.String())
	}
}

// slip records a validation error for a field of thing.
func (p *Plan) slip(thing Thing, pointer, says string) {
	if len(p.slips) < maxSlips {
		p.slips = append(p.slips, fmt.Sprintf("%s: %s: %s: %s", thing.place(pointer), thing.label(), cli.Dotted(pointer), says))
	}
}

// place returns the file and line of a field, or of its nearest parent.
func (t Thing) place(pointer string) string {
	if t.body == nil {
		return t.Where
	}
	return fmt.Sprintf("%s:%d", t.file, lineOf(t.body, pointer))
}
