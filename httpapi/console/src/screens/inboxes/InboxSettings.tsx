import type { Inbox } from "../../../client/rondo";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { IneffectiveSettings } from "../../components/IneffectiveSettings";
import { SaveBar } from "../../components/SaveBar";
import { ChangeHistory } from "../../components/settingsPage/ChangeHistory";
import { PageActions, Subpage } from "../../components/settingsPage/PageParts";
import { Sections } from "../../components/settingsPage/Sections";
import { api } from "../../data/api";
import { useDraft } from "../../data/draft";
import { canAdminister } from "../../data/roles";
import { inboxLabels, inboxLayout } from "../../data/settingsLayout";
import { writeRequest } from "../../data/writeRequest";
import { route, routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { FormRoutingNotice, leavesFormsToRules } from "./FormRoutingNotice";
import { fieldMergers, type InboxForm, toForm, toPatch } from "./form";
import { describeInboxChanges, formatFieldValue, inboxHistory, scheduleName } from "./history";
import { InboxProviders, useInboxConnectors } from "./InboxProviders";
import { inboxControls } from "./inboxControls";
import { NextAssignmentPreview } from "./NextAssignmentPreview";
import { OverridingRulesNotice, useAssigningRules } from "./OverridingRulesNotice";
import { describeNewCustomer, describeNight, describeReturningCustomer, summarizeInbox } from "./summaries";

/** The settings of an inbox. */
export function InboxSettings({ inbox }: { inbox: Inbox }) {
  const path = { id: inbox.id };
  const draft = useDraft({
    subject: `inboxes/${inbox.id}`,
    row: inbox,
    toForm,
    fieldMergers,
    read: async () => (await api.call("GET /v1/inboxes/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/inboxes/{id}", { path, body: toPatch(form, changed, inbox) }),
  });
  const { form } = draft;
  const texts = t.settingsPage.inbox;
  const labels = inboxLabels();
  const canEdit = canAdminister();
  const rules = useAssigningRules();
  const connectors = useInboxConnectors().connectorsOf(inbox);
  const formsByRules = leavesFormsToRules(inbox, rules, connectors);
  const isRoutedOnlyByRules = formsByRules && inbox.channel.kind === "form";
  const schedule = scheduleName(form.hours);
  const renderActions = () => (
    <DeleteButton
      name={t.inboxes.remove}
      question={interpolate(t.inboxes.confirmDelete, { inbox: inbox.name })}
      operation="DELETE /v1/inboxes/{id}"
      args={{ path }}
      successMessage={interpolate(t.setup.removed, { name: inbox.name })}
      subject={`inboxes/${inbox.id}`}
      redirectTo={routeUrl("inboxes")}
    />
  );
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["inboxes", t.inboxes.title]}
          name={form.name}
          onChange={canEdit ? (name) => draft.set({ name }) : undefined}
        />
        {!canEdit && <p class="soft">{t.inboxes.readOnly}</p>}
        <PageActions historyUrl={routeUrl("inboxes", inbox.id, "history")}>{canEdit && renderActions}</PageActions>
      </header>
      {(formsByRules || inbox.assignment.forms === "assign") && <FormRoutingNotice id={inbox.id} />}
      <IneffectiveSettings kind="inbox" row={inbox} canEdit={canEdit} />
      <div class="form">
        <div>
          {route.value[2] === "history" ? (
            <Subpage backUrl={routeUrl("inboxes", inbox.id)}>
              <ChangeHistory model={inboxHistory} id={inbox.id} draft={draft} canEdit={canEdit} />
            </Subpage>
          ) : (
            <>
              {!isRoutedOnlyByRules && (
                <dl class="journeys">
                  <dt>{texts.journeys.new}</dt>
                  <dd>
                    {describeNewCustomer(form)} <OverridingRulesNotice inbox={inbox} rules={rules} />
                  </dd>
                  <dt>{texts.journeys.returning}</dt>
                  <dd>{describeReturningCustomer(form)}</dd>
                  <dt>{texts.journeys.night}</dt>
                  <dd>{describeNight(form, schedule)}</dd>
                </dl>
              )}
              <Sections
                layout={inboxLayout}
                titles={texts.sections}
                summaries={summarizeInbox(form, schedule)}
                controls={inboxControls(draft)}
                labels={labels}
                values={[form, draft.saved]}
                opens="answers"
                disabled={!canEdit}
                fieldErrors={draft.fieldErrors}
              />
            </>
          )}
          <SaveBar
            draft={draft}
            names={labels}
            missingInput={describeMissingInput(form)}
            formatValue={formatFieldValue}
            describeChanges={describeInboxChanges}
            savesOnEnter
          />
        </div>
        <aside class="side">
          {isRoutedOnlyByRules ? (
            <OverridingRulesNotice inbox={inbox} rules={rules} />
          ) : (
            <NextAssignmentPreview inbox={inbox} unsaved={draft.changed.length > 0} />
          )}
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
