package reports

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// An advice tells an admin what customers experience, and what to do. {id} stands for the subject's id.
type advice struct {
	title  string // only for a problem whose detail is too long for a subject
	en, de string
}

func findAdvice(v *store.State, nodes []rest.NodeStatus, p listedProblem) advice {
	connector, _ := v.Connectors.ByID(store.ConnectorID(p.Subject.ID))
	switch {
	case p.Code == "cluster_unhealthy" && slices.ContainsFunc(nodes, reportsRevert):
		return revertAdvice
	case p.Code == "cluster_unhealthy" && slices.ContainsFunc(nodes, reportsWrongTime):
		return timeAdvice
	case p.Code != "connector_failing":
	case mailbox.IsPolled(connector.Kind):
		return mailboxAdvice
	case store.ChannelOfNotifierKind(connector.Kind) != 0:
		return notifierAdvice
	case connector.SendsReplies():
		return channelAdvice
	}
	return adviceByCode[p.Code]
}

func reportsWrongTime(n rest.NodeStatus) bool {
	return slices.ContainsFunc(n.Failing, func(check rest.NodeCheck) bool { return check.Name == "time" })
}

func reportsRevert(n rest.NodeStatus) bool {
	return slices.ContainsFunc(n.Failing, func(check rest.NodeCheck) bool { return check.Name == "history" })
}

// needsOperator reports whether a node fails a check that only a person can repair.
func needsOperator(n rest.NodeStatus) bool {
	return reportsRevert(n) || slices.ContainsFunc(n.Failing, func(check rest.NodeCheck) bool { return check.Name == "gossip" })
}

const (
	testConnectorEN = " Correct the cause, and check the result with rondo connector test {id}."
	testConnectorDE = " Beheben Sie die Ursache, und prüfen Sie das Ergebnis mit rondo connector test {id}."

	noBackupEN = "Customers are not affected, but if the server is lost, so is everything since the last backup."
	noBackupDE = "Kunden sind nicht betroffen, aber mit dem Server ginge alles seit der letzten Sicherung verloren."
)

var (
	revertAdvice = advice{
		title: "A machine was reverted, or a copy writes to the backups",
		en:    "After a revert, conversations are missing, and removed access works again.",
		de:    "Nach dem Zurücksetzen fehlen Konversationen, und entzogene Zugänge gelten wieder.",
	}
	timeAdvice = advice{
		en: "Customers may be held although you are open, and no backups are taken while the cluster time is days behind.",
		de: "Kunden warten womöglich trotz Öffnungszeit, und solange die Clusterzeit Tage zurückliegt, entstehen keine Sicherungen.",
	}
	mailboxAdvice = advice{
		en: "Customers' emails stay in the mailbox, and nobody is assigned to them." + testConnectorEN,
		de: "E-Mails von Kunden bleiben im Postfach und werden niemandem zugewiesen." + testConnectorDE,
	}
	notifierAdvice = advice{
		en: "Customers are assigned, but their agents may not hear of it." + testConnectorEN,
		de: "Kunden werden zugewiesen, aber die Agenten erfahren womöglich nichts davon." + testConnectorDE,
	}
	calendarAdvice = advice{
		en: "Known absences still apply, but customers may be assigned to someone whose leave was entered since.",
		de: "Bekannte Abwesenheiten gelten weiter, aber Kunden werden womöglich jemandem zugewiesen, dessen Urlaub seither eingetragen wurde.",
	}
	channelAdvice = advice{
		en: "Customers may not be told who takes their conversation." + testConnectorEN,
		de: "Kunden erfahren womöglich nicht, wer ihre Konversation übernimmt." + testConnectorDE,
	}
)

var adviceByCode = map[string]advice{
	"cluster_rejects_work": {
		en: "Customers who submit a form get an error, and new messages are not assigned.",
		de: "Kunden erhalten beim Absenden eines Formulars einen Fehler, und neue Nachrichten werden nicht zugewiesen.",
	},
	"cluster_unhealthy": {
		en: "Customers may be served late or be unable to send a form, and a further failure may stop the cluster.",
		de: "Kunden werden womöglich verspätet bedient oder können kein Formular senden. Ein weiterer Ausfall kann den Cluster anhalten.",
	},
	"members_unreachable": {
		en: "Their customers wait for an agent who cannot see them. Invite these agents, or include the details in their notifications.",
		de: "Kunden warten auf Agenten, die sie nicht sehen. Laden Sie diese ein, oder senden Sie die Kundendaten in Benachrichtigungen mit.",
	},
	"sign_on_rejected": {
		title: "Agents can no longer sign in",
		en: "Agents who are in no mapped group get no new customers until they sign in. If a group was renamed or a claim is missing, " +
			"correct the issuer or oidc.roles, and suspend nobody. Otherwise suspend or delete these agents, or dismiss the rejection.",
		de: "Agenten ohne zugeordnete Gruppe erhalten bis zur nächsten Anmeldung keine neuen Kunden. Wurde eine Gruppe umbenannt oder " +
			"fehlt ein Claim, korrigieren Sie den Identitätsanbieter oder oidc.roles, und sperren Sie niemanden. Andernfalls sperren oder " +
			"löschen Sie diese Agenten, oder verwerfen Sie die Ablehnung in deren Profil.",
	},
	"token_limited": {
		en: "It can at most submit messages and forms. If a program needs it, rotate it and give that program the new secret. Or delete it.",
		de: "Es kann höchstens noch Nachrichten und Formulare einliefern. Braucht ein Programm es, erneuern Sie sein Secret und " +
			"hinterlegen Sie das neue dort. Andernfalls widerrufen Sie es.",
	},
	"removals_undecided": {
		title: "Nobody has decided whether to repeat the removals that the cluster lacks",
		en:    "Revoked tokens, suspended agents or erased contacts may be back. Run sudo rondo recover --confirm on that node.",
		de: "Widerrufene Tokens, gesperrte Agenten oder gelöschte Kontakte sind womöglich wieder da. " +
			"Führen Sie auf diesem Knoten sudo rondo recover --confirm aus.",
	},
	"client_secret_rejected": {
		title: "Single sign-on fails, because the client secret is rejected",
		en:    "Once their sessions end, agents cannot see their customers. The emergency admin can still use a password.",
		de:    "Nach dem Ende ihrer Sitzung sehen Agenten ihre Kunden nicht mehr. Der Notfall-Admin kann weiter sein Passwort verwenden.",
	},
	"connector_failing": {
		en: "Customers who write through that system may get no assignee." + testConnectorEN,
		de: "Kunden, die über dieses System schreiben, werden womöglich niemandem zugewiesen." + testConnectorDE,
	},
	"connector_rejecting": {
		en: "Customers' messages do not reach an agent." + testConnectorEN,
		de: "Nachrichten von Kunden erreichen keinen Agenten." + testConnectorDE,
	},
	"connector_failed_items": {
		en: "Some customers may be waiting unnoticed. List the items with rondo connector failed {id}, and retry or dismiss them.",
		de: "Einzelne Kunden warten womöglich unbemerkt. Wiederholen oder verwerfen Sie die Einträge aus rondo connector failed {id}.",
	},
	"webhook_disabled": {
		en: "Customers are assigned, but the receiver no longer hears of it. Fix it, and run rondo webhook set {id} --off=false.",
		de: "Kunden werden zugewiesen, aber der Empfänger erfährt es nicht mehr. Reparieren Sie ihn, " +
			"und führen Sie rondo webhook set {id} --off=false aus.",
	},
	"webhook_failing": {
		en: "Customers are assigned, but the receiver does not hear of it. Fix it within three days, and Rondo delivers the backlog.",
		de: "Kunden werden zugewiesen, aber der Empfänger erfährt es nicht. Reparieren Sie ihn binnen drei Tagen, dann liefert Rondo nach.",
	},
	"webhook_undelivered": {
		en: "The receiver has not heard of some customers. Fix it, and run rondo webhook resend {id}.",
		de: "Der Empfänger hat von einzelnen Kunden nichts erfahren. Reparieren Sie ihn, und führen Sie rondo webhook resend {id} aus.",
	},
	"team_calendar_failing":  calendarAdvice,
	"agent_calendar_failing": calendarAdvice,
	"anonymous_proxy_requests": {
		title: "Visitors have full access",
		en:    "Customers' data is open to anyone.",
		de:    "Die Daten der Kunden sind für jeden zugänglich.",
	},
	"disk_filling": {
		title: "A disk is filling up",
		en:    "Once it is full, customers may get an error when they submit a form.",
		de:    "Sobald der Datenträger voll ist, erhalten Kunden beim Absenden eines Formulars womöglich einen Fehler.",
	},
	"url_on_one_node": {
		title: "The public URL depends on one node",
		en:    "If that node fails, customers cannot send forms, and agents cannot open the console.",
		de:    "Fällt dieser Knoten aus, können Kunden keine Formulare senden und Agenten die Konsole nicht öffnen.",
	},
	"certificate_not_renewing": {
		title: "A certificate is not renewing",
		en:    "Once it has expired, customers and agents may be unable to connect.",
		de:    "Nach seinem Ablauf können sich Kunden und Agenten womöglich nicht mehr verbinden.",
	},
	"client_certificate_expiring": {
		title: "A client certificate expires soon",
		en:    "Once it has expired, that client cannot connect.",
		de:    "Nach seinem Ablauf kann sich dieser Client nicht mehr verbinden.",
	},
	"backups_not_deleted": {
		title: "Old backups cannot be deleted",
		en:    "The destination fills up, and keeps the data of erased contacts. You get no reminder.",
		de:    "Das Backup-Ziel füllt sich und behält die Daten gelöschter Kontakte. Sie erhalten keine Erinnerung.",
	},
	"reload_rejected": {
		title: "A configuration reload was rejected",
		en:    "Customers are not affected until the node restarts.",
		de:    "Kunden sind erst betroffen, wenn der Knoten neu startet.",
	},
	"floating_address_failing": {
		title: "The floating address may not fail over",
		en:    "Customers may be unable to reach the form, at the latest when a server fails.",
		de:    "Spätestens wenn ein Server ausfällt, erreichen Kunden das Formular womöglich nicht mehr.",
	},
	"backups_lost":    {title: "No backups are taken", en: noBackupEN, de: noBackupDE},
	"backups_failing": {title: "Backups are failing", en: noBackupEN, de: noBackupDE},
	"backups_overdue": {title: "A backup is overdue", en: noBackupEN, de: noBackupDE},
}
