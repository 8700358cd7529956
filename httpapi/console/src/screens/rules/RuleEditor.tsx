import { useRef } from "preact/hooks";
import type { Rule, Wishes } from "../../../client/rondo";
import { EditableTitle } from "../../components/EditableTitle";
import { api } from "../../data/api";
import { useDraft } from "../../data/draft";
import { writeRequest } from "../../data/writeRequest";
import { prepareRedirect, routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { canEditRules, deleteRule, pauseRule, resumeRule } from "./actions";
import { type RuleForm, toForm, toRuleBody } from "./body";
import { useRuleValidation } from "./findings";
import { PublishBar } from "./PublishBar";
import { CriteriaContext, useCriteria } from "./QualificationCriteria";
import { RecentRuns } from "./RecentRuns";
import { RuleDryRun } from "./RuleDryRun";
import { RuleFields } from "./RuleFields";
import { RuleStateControl } from "./RuleRow";
import { VersionHistory } from "./VersionHistory";

/** Saves and publishes a rule atomically. */
async function saveAndPublishRule(id: string, form: RuleForm, options?: Wishes): Promise<Rule> {
  const path = `/v1/rules/${id}`;
  const save = { method: "PUT" as const, path, body: { ...form }, if_match: options?.match ?? "" };
  await api.call("POST /v1/changes", { body: { changes: [save, { method: "POST", path: `${path}/publish` }] } });
  return (await api.call("GET /v1/rules/{id}", { path: { id } })).data;
}

/** A rule's editor, validation results, test and version history. */
export function RuleEditor({ rule }: { rule: Rule }) {
  const path = { id: rule.id };
  const publishing = useRef(false);
  const draft = useDraft({
    subject: `rules/${rule.id}`,
    row: rule,
    toForm,
    read: async () => (await api.call("GET /v1/rules/{id}", { path })).data,
    // The form holds every editable field, so the whole rule is saved.
    change: (form) => {
      const put = writeRequest("PUT /v1/rules/{id}", { path, body: form });
      return { ...put, send: (options?: Wishes) => (publishing.current ? saveAndPublishRule(rule.id, form, options) : put.send(options)) };
    },
  });
  const saveAndPublish = async () => {
    publishing.current = true;
    const done = await draft.save();
    publishing.current = false;
    return done;
  };
  const { form } = draft;
  const body = toRuleBody(form);
  const validation = useRuleValidation(rule.id, form.name, body);
  const canEdit = canEditRules();
  const criteria = useCriteria(body.on.on === "contact_qualified");
  return (
    <CriteriaContext.Provider value={criteria}>
      <header class="head">
        <EditableTitle
          backLink={["rules", t.rules.title]}
          name={form.name}
          onChange={canEdit ? (name) => draft.set({ name }) : undefined}
        />
        <RuleStateControl rule={rule} />
        {canEdit && (
          <span class="row end">
            {rule.state !== "draft" && (
              <button type="button" class="button" onClick={() => void (rule.state === "paused" ? resumeRule : pauseRule)(rule)}>
                {rule.state === "paused" ? t.rules.resume : t.rules.pause}
              </button>
            )}
            <button type="button" class="button" onClick={() => void deleteAndLeave(rule)}>
              {t.rules.remove}
            </button>
          </span>
        )}
        {!canEdit && <p class="soft">{t.rules.readOnly}</p>}
      </header>
      <div class="form">
        <fieldset disabled={!canEdit}>
          <RuleFields body={body} onChange={draft.set} validation={validation} />
          {canEdit && <PublishBar rule={rule} draft={draft} validation={validation} saveAndPublish={saveAndPublish} />}
        </fieldset>
        <aside class="side">
          <RuleDryRun id={rule.id} name={form.name} body={body} />
          {rule.live && <RecentRuns key={rule.id} rule={rule.id} />}
          <VersionHistory rule={rule} />
        </aside>
      </div>
    </CriteriaContext.Provider>
  );
}

async function deleteAndLeave(rule: Rule): Promise<void> {
  const redirect = prepareRedirect(rule.id, routeUrl("rules"));
  if (await deleteRule(rule)) redirect();
}
