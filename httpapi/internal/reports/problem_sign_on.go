package reports

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/adminnotify"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

var rejectionPhrases = map[string]string{
	store.SignOnNotAdmitted: "in no group of oidc.roles",
	store.SignOnNoRole:      "the role claim is missing or malformed, so the role is unchanged",
	store.SignOnOverage:     "too many groups for the role claim, so the role is unchanged",
	store.SignOnApproval:    "the account awaits approval",
}

// findSignOnProblems returns at most one problem for the rejected agents, and one for the differing addresses.
func findSignOnProblems(v *store.State, by fsm.Caller) (problems []listedProblem) {
	if by.CheckPermission("access.read") != nil {
		return nil
	}
	var active, idle, renamed []store.Agent
	for row := range v.Credentials.All() {
		if !row.HasOpenRejection() && row.UndecidedEmail() == "" {
			continue
		}
		agent, exists := v.Agents.GetUnlessRemoved(row.Agent)
		if !exists || agent.Suspended || by.Hides(v, store.ResourceAgent, uint64(agent.Handle)) {
			continue
		}
		if row.UndecidedEmail() != "" {
			renamed = append(renamed, agent)
		}
		hasHigherRole := fsm.NeedsLinkApproval(v, agent, "")
		switch {
		case !row.HasOpenRejection():
		case hasHigherRole || fsm.GetsWork(v, agent):
			active = append(active, agent)
		default:
			idle = append(idle, agent)
		}
	}
	if len(active) > 0 {
		problems = append(problems, newRejectionsProblem(v, "sign_on_rejected", append(active, idle...)))
	} else if len(idle) > 0 {
		problems = append(problems, newRejectionsProblem(v, "sign_on_rejected_idle", idle))
	}
	if len(renamed) > 0 {
		problems = append(problems, newDifferingAddressesProblem(v, renamed))
	}
	return problems
}

func newRejectionsProblem(v *store.State, code string, agents []store.Agent) listedProblem {
	p := newProblem(code, problemSubject{Kind: "cluster"})
	p.setFix("agent", string(agents[0].ID))
	var times []int64
	for i := range agents {
		row, _ := v.Credentials.Get(agents[i].Handle)
		agents[i].Name += " (" + rejectionPhrases[row.LastSignOn.Rejection] + ")"
		times = append(times, row.LastSignOn.AtMs)
		if !slices.Contains(p.Rejections, row.LastSignOn.Rejection) {
			p.Rejections = append(p.Rejections, row.LastSignOn.Rejection)
		}
	}
	p.nameAgents(agents)
	p.Since = render.FormatTimestamp(slices.Min(times))
	p.Fix.Command = "rondo agent identity show " + p.Fix.ID
	if p.Rejections[0] == store.SignOnNotAdmitted {
		p.Fix.Command = "rondo agent set " + p.Fix.ID + " --suspended"
	}
	return p
}

func newDifferingAddressesProblem(v *store.State, agents []store.Agent) listedProblem {
	p := newProblem("address_differs", problemSubject{Kind: "cluster"})
	p.setFix("agent", string(agents[0].ID))
	for i := range agents {
		row, _ := v.Credentials.Get(agents[i].Handle)
		agents[i].Name += fmt.Sprintf(" (the issuer sends %s)", row.UndecidedEmail())
	}
	p.nameAgents(agents)
	p.Fix.Command = "rondo agent identity show " + p.Fix.ID
	if first, _ := v.Credentials.Get(agents[0].Handle); v.Agents.HolderOfEmail(first.UndecidedEmail()) == "" {
		p.Fix.Command = "rondo agent set " + p.Fix.ID + " --email " + shellword.Quote(first.UndecidedEmail())
	}
	return p
}

var demotionTexts = map[string]string{
	"en": "Your sign-in was rejected, because the identity provider named none of the groups in oidc.roles. Rondo has therefore taken " +
		"your admin role, and no admin with an email address remains. If the group was renamed, rename it back, or correct oidc.roles " +
		"on every node and restart them. Your next sign-in then restores your role. If you have left the group, have the emergency " +
		"admin, who signs in with a password, name a new admin.",
	"de": "Ihre Anmeldung wurde abgelehnt, weil der Identitätsanbieter keine der Gruppen aus oidc.roles genannt hat. Rondo hat Ihnen " +
		"deshalb die Rolle Admin entzogen, und es gibt keinen Admin mit E-Mail-Adresse mehr. Wurde die Gruppe umbenannt, machen Sie das " +
		"rückgängig, oder korrigieren Sie oidc.roles auf allen Knoten und starten Sie diese neu. Mit der nächsten Anmeldung erhalten Sie " +
		"Ihre Rolle zurück. Haben Sie die Gruppe verlassen, muss der Notfall-Admin sich mit seinem Passwort anmelden und einen Admin ernennen.",
}

// limitToTitles shortens the admins' problems while only a demoted admin can be notified, who may have left the company.
func limitToTitles(v *store.State, problems []adminnotify.Problem) []adminnotify.Problem {
	if _, exists := adminnotify.FindDemotedRecipient(v); !exists {
		return problems
	}
	for i := range problems {
		p := &problems[i]
		p.Text = map[string]string{"en": p.Title + ".", "de": p.Title + "."}
		p.IsQuiet = p.IsQuiet || p.HintItem != ""
	}
	return append(problems, adminnotify.Problem{
		Key:      adminnotify.Key{Incident: "admin_demoted", Code: "admin_demoted"},
		Title:    "The last admin has lost their role",
		Text:     demotionTexts,
		IsUrgent: true,
	})
}
