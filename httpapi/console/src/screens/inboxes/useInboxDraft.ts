import type { Inbox, Team } from "../../../client/rondo";
import { api } from "../../data/api";
import { teams } from "../../data/directory";
import { type Draft, useDraft } from "../../data/draft";
import { writeRequest } from "../../data/writeRequest";
import { fieldMergers, type InboxForm, toForm, toPatch } from "./form";

/** The settings of an inbox's team that the inbox form also edits. */
type TeamPart = Partial<Pick<Team["rotation"], "assign_to" | "fallback">>;

export type InboxAndTeamForm = InboxForm & TeamPart;

const isTeamField = (field: string): field is keyof TeamPart => field === "assign_to" || field === "fallback";

const toTeamPatch = (form: TeamPart, changed: Array<keyof TeamPart>) => ({
  rotation: Object.fromEntries(changed.map((key) => [key, form[key]])),
});

function useTeamPartDraft(id: string): Draft<TeamPart> {
  const path = { id };
  return useDraft<Partial<Team> & { revision: number }, TeamPart>({
    subject: `teams/${id}/rotation`, // separate from the team form's draft, whose edits this form does not show
    row: teams.value.get(id) ?? { revision: 0 },
    toForm: ({ rotation }) => (rotation ? { assign_to: rotation.assign_to, fallback: rotation.fallback } : {}),
    read: async () => (await api.call("GET /v1/teams/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/teams/{id}", { path, body: toTeamPatch(form, changed) }),
  });
}

/** Joins the drafts of an inbox and its team, so that one save bar saves both. If one is rejected, its edits stay unsaved. */
export function useInboxDraft(inbox: Inbox): Draft<InboxAndTeamForm> {
  const path = { id: inbox.id };
  const own = useDraft({
    subject: `inboxes/${inbox.id}`,
    row: inbox,
    toForm,
    fieldMergers,
    read: async () => (await api.call("GET /v1/inboxes/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/inboxes/{id}", { path, body: toPatch(form, changed) }),
  });
  const team = useTeamPartDraft(own.form.team ?? "");
  const changeBoth = () =>
    writeRequest("POST /v1/changes", {
      body: {
        changes: [
          { method: "PATCH", path: `/v1/inboxes/${inbox.id}`, body: { ...toPatch(own.form, own.changed) } },
          { method: "PATCH", path: `/v1/teams/${own.form.team}`, body: toTeamPatch(team.form, team.changed) },
        ],
      },
    });
  return {
    ...own,
    form: { ...own.form, ...team.form },
    changed: [...own.changed, ...team.changed],
    changedByOthers: [...own.changedByOthers, ...team.changedByOthers],
    conflicts: { ...own.conflicts, ...team.conflicts },
    saving: own.saving || team.saving,
    errorMessage: own.errorMessage || team.errorMessage,
    fieldErrors: { ...own.fieldErrors, ...team.fieldErrors },
    set: (change) => {
      if (Object.keys(change).every(isTeamField)) return team.set(change);
      if ("team" in change || "mode" in change) team.discard();
      own.set(change);
    },
    discardField: (field) => (isTeamField(field) ? team.discardField(field) : own.discardField(field)),
    discard: () => {
      own.discard();
      team.discard();
    },
    isOverriddenByRule: own.isOverriddenByRule || team.isOverriddenByRule,
    save: async () => (!own.changed.length || (await own.save())) && (!team.changed.length || (await team.save())),
    change: () => (!team.changed.length ? own.change() : own.changed.length ? changeBoth() : team.change()),
  };
}
