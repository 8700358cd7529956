package simulate

import "strings"

// A requestReader turns a recorded request into an input, or into a step of a conversation.
type requestReader func(*historyReader, request)

// requestReaders says how each command is replayed. Invariant: it lists every command of package fsm.
var requestReaders = indexByCommand([]commandGroup{
	// Commands whose options are all recorded; see fsm/history_request.go.
	{(*historyReader).readAsRecorded, `agent.presence_plan_delete agent.release agent.delete agent.redistribute agent.wrap_up_end
		group.member_put group.member_delete group.delete team.member_put team.member_delete team.delete
		rotation.resort rotation.skip rotation.unskip rotation.credit rotation.credit_cancel
		inbox.access_put inbox.access_delete inbox.member_put inbox.member_delete inbox.delete schedule.delete
		rule.delete rule.publish rule.pause rule.resume rules.order criteria.put outgoing.pause semantics.raise`},
	// Commands that replace a whole resource.
	{(*historyReader).readRevision, `agent.put group.put team.put inbox.put schedule.put rule.put rule.rollback account.put account.delete`},
	// Commands that can lock an agent out, or end that.
	{(*historyReader).readRevision, `session.reject agent.identity_dismiss session.begin password.set`},

	{(*historyReader).readOpening, `conversation.open`},
	{(*historyReader).readMessage, `message.receive conversation.message`},
	{(*historyReader).readWork, `conversation.close conversation.reopen conversation.snooze conversation.handoff conversation.priority lead.work`},
	{(*historyReader).readReassignment, `conversation.assign conversation.unassign conversation.claim conversation.requeue
		conversation.transfer conversation.leave_team`},
	{(*historyReader).readCorrection, `decision.undo decision.refund`},
	{(*historyReader).readStepOfEvent, `conversation.read conversation.note conversation.tag_put conversation.tag_delete`},
	{(*historyReader).readContactRequest, `contact.put contact.owner_put contact.owner_delete contact.tag_put contact.tag_delete contact.assign
		contact.merge contact.erase contact.qualify form.submit`},
	{(*historyReader).readPresenceRequest, `agent.presence presence.renew presence.follow agent.calendar_put agent.calendar_delete agent.calendar_note`},
	{(*historyReader).readPresenceRequest, `calendar.leave_note`},
	{(*historyReader).readSignOut, `agent.sign_out`},
	{(*historyReader).readEndOfRun, `run.end`},

	// What a help desk reports is replayed as the requests that have the same events; see inference.go.
	{(*historyReader).readByInference, `ticket.follow ticket.message conversation.import mirror.look mirror.note conversation.link conversation.await`},
	{(*historyReader).readByInference, `set_aside.recover junk.mark junk.undo junk.follow_folder`},

	// Responses follow the simulated offer or call; see respondToOffer and respondToWebhook.
	{nil, `offer.accept offer.decline run.answer`},
	// These have no event of their own; see extendSchedules, readAccountSettings and readGroup. Each change of a batch is a request.
	{nil, `schedule.extend team.zone_refresh account_settings.put outgoing.resume changes.make request.resend`},
	// These do not affect routing.
	{nil, `term.begin node.announce node.forget node_settings.note checkpoint.begin checkpoint.report regions.prefer limits.put hosts.put cluster.purge
		public_url.put previous_name.retire previous_name.note acme_storage.put
		primary_site.set inactive_retention.put concession.offer concession.commit concession.withdraw
		retention.put retention.forget history_retention.put report_settings.put numbering.put addresses.read history.key_put history.checkpoint_put
		contact.follow contact.unfollow conversation.follow conversation.unfollow notifications.read agent.preferences_put
		view.put view.delete reply.claim
		team.calendar_put team.calendar_delete calendar.feed_note
		access.start access.stop access.settings_put token.put token.exchange token.delete token.note join_token.create join_token.revoke join_token.use
		session.try session.note password.change agent.invite agent.identity_unlink
		agent.identity_request agent.identity_approve password.reset_request agent.address_prove
		agent.identity_decline_email
		contact.addresses_change set_aside.note set_aside.sender_decide set_aside.review set_aside.erase
		connector.put connector.delete connector.note connector.cursor_put connector.secret_rotate connector.item_note connector.items_retry connector.items_dismiss
		help_desk.note help_desk.import help_desk.import_stop help_desk.import_note
		webhook.put webhook.exchange webhook.delete webhook.resend webhook.drop webhook.test webhook.report`},
})

// A commandGroup lists the names of commands that are replayed alike.
type commandGroup struct {
	read  requestReader // nil: the command is not replayed
	names string
}

func indexByCommand(groups []commandGroup) map[string]requestReader {
	readers := map[string]requestReader{}
	for _, group := range groups {
		for name := range strings.FieldsSeq(group.names) {
			readers[name] = group.read
		}
	}
	return readers
}
