import type { FallbackSettings, Inbox, RotationSettings } from "../../../client/rondo";
import { ChangeHistory } from "../../components/ChangeHistory";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { fallbackText } from "../../components/FallbackSelect";
import { FormTabs } from "../../components/FormTabs";
import { IneffectiveSettings } from "../../components/IneffectiveSettings";
import { SaveBar } from "../../components/SaveBar";
import { formatTarget, ServiceLevelFields } from "../../components/ServiceLevel";
import { agentName, teamName } from "../../data/directory";
import { canAdminister } from "../../data/roles";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { channelName } from "./channelName";
import { FormRoutingNotice, leavesFormsToRules } from "./FormRoutingNotice";
import type { InboxForm } from "./form";
import {
  AdvancedSettings,
  AssignmentModeFields,
  AssignmentOptions,
  ChannelFields,
  formatReopenPeriod,
  ReplyFields,
  WorkFields,
} from "./InboxFields";
import { InboxProviders, useInboxConnectors } from "./InboxProviders";
import { NextAssignmentPreview } from "./NextAssignmentPreview";
import { OverridingRulesNotice, useAssigningRules } from "./OverridingRulesNotice";
import { type InboxAndTeamForm, useInboxDraft } from "./useInboxDraft";

/** The settings of an inbox. */
export function InboxSettings({ inbox }: { inbox: Inbox }) {
  const path = { id: inbox.id };
  const draft = useInboxDraft(inbox);
  const names = {
    ...t.inboxes.fields,
    ...t.requests.fields,
    excluded: t.inboxes.fields.members,
    same_company: t.accounts.sameCompany,
    assign_to: t.teams.fields.assign_to,
    fallback: t.inboxes.ifNobody,
  };
  const canEdit = canAdminister();
  const rules = useAssigningRules();
  const connectors = useInboxConnectors().connectorsOf(inbox);
  const formsByRules = leavesFormsToRules(inbox, rules, connectors);
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["inboxes", t.inboxes.title]}
          name={draft.form.name}
          onChange={canEdit ? (name) => draft.set({ name }) : undefined}
        />
        {!canEdit && <p class="soft">{t.inboxes.readOnly}</p>}
      </header>
      {(formsByRules || inbox.assignment.forms === "assign") && <FormRoutingNotice id={inbox.id} />}
      <IneffectiveSettings kind="inbox" row={inbox} canEdit={canEdit} />
      <div class="form">
        <div>
          <FormTabs
            disabled={!canEdit}
            fieldErrors={draft.fieldErrors}
            tabs={[
              {
                id: "",
                content: (
                  <>
                    <ChannelFields draft={draft} />
                    <AssignmentModeFields draft={draft} />
                    <ReplyFields draft={draft} />
                  </>
                ),
              },
              { id: "routing", content: <AssignmentOptions draft={draft} /> },
              {
                id: "service-level",
                content: (
                  <ServiceLevelFields
                    value={draft.form.service_level}
                    onChange={(service_level) => draft.set({ service_level })}
                    fieldErrors={draft.fieldErrors}
                    hint={t.sla.ofInbox}
                  />
                ),
              },
              {
                id: "advanced",
                content: (
                  <>
                    <WorkFields draft={draft} />
                    <AdvancedSettings draft={draft} />
                    {canEdit && (
                      <p class="part">
                        <DeleteButton
                          name={t.inboxes.remove}
                          question={interpolate(t.inboxes.confirmDelete, { inbox: inbox.name })}
                          operation="DELETE /v1/inboxes/{id}"
                          args={{ path }}
                          successMessage={interpolate(t.setup.removed, { name: inbox.name })}
                          subject={`inboxes/${inbox.id}`}
                          redirectTo={routeUrl("inboxes")}
                        />
                      </p>
                    )}
                  </>
                ),
              },
              {
                id: "history",
                standalone: true,
                content: <ChangeHistory collection="inboxes" id={inbox.id} names={names} formatValue={formatFieldValue} />,
              },
            ]}
          />
          <SaveBar draft={draft} names={names} missingInput={describeMissingInput(draft.form)} formatValue={formatFieldValue} />
        </div>
        <aside class="side">
          {!(formsByRules && inbox.channel.kind === "form") && <NextAssignmentPreview inbox={inbox} unsaved={draft.changed.length > 0} />}
          <OverridingRulesNotice inbox={inbox} rules={rules} />
          <InboxProviders connectors={connectors} />
        </aside>
      </div>
    </>
  );
}

function describeMissingInput({ mode, team, agent }: InboxForm): string {
  if (mode === "rotation" && !team) return t.inboxes.noTeam;
  return mode === "default_assignee" && !agent ? t.inboxes.choose : "";
}

function formatFieldValue(field: keyof InboxAndTeamForm, value: unknown): string {
  if (typeof value === "boolean") return value ? t.setup.on : t.setup.off;
  if (field === "service_level") return formatTarget(value as InboxForm["service_level"]);
  if (field === "reopen_within_seconds") return formatReopenPeriod(value as number);
  if (field === "same_company") return t.accounts.by[(value as InboxForm["same_company"])?.by ?? ""];
  if (field === "team") return teamName(value as string) || t.setup.nobody;
  if (field === "kind") return channelName(value as string) || t.setup.nobody;
  if (field === "close_inactive_days") return value ? `${value} ${t.elsewhere.days}` : t.elsewhere.never;
  if (field === "open") return String(value ?? t.setup.noLimit);
  if (field === "fallback") return fallbackText(value as FallbackSettings);
  if (field === "assign_to") return t.teams.options.assign_to[value as RotationSettings["assign_to"]];
  if (field === "reply_goes_to" || field === "set_owner")
    return value === "writer" || value === "first_assignee" ? t.setup.on : t.setup.off;
  if (field === "agent" || field === "bot") return agentName(value as string) || t.setup.nobody;
  if (field === "mode") return t.inboxes.modes[value as InboxForm["mode"]].name;
  const options = (t.inboxes.options as Record<string, Record<string, string>>)[field];
  return options?.[String(value)] ?? String(value ?? "–");
}
