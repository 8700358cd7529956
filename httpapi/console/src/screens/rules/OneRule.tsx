import { useRef } from "preact/hooks";
import type { Rule, Wishes } from "../../../client/rondo";
import { api } from "../../data/api";
import { change } from "../../data/change";
import { useDraft } from "../../data/draft";
import { Title } from "../../parts/Title";
import { at } from "../../shell/route";
import { t } from "../../texts";
import { mayWrite, pause, remove, resume } from "./acts";
import { bodyOf, formOf, type RuleForm } from "./body";
import { useJudgement } from "./findings";
import { History } from "./History";
import { PublishBar } from "./PublishBar";
import { CriteriaOfPage, useCriteria } from "./Qualified";
import { RuleFields } from "./RuleFields";
import { State } from "./RuleRow";
import { Trial } from "./Trial";

/** Saves and publishes a rule atomically. */
async function putInForce(id: string, form: RuleForm, wishes?: Wishes): Promise<Rule> {
  const path = `/v1/rules/${id}`;
  const save = { method: "PUT" as const, path, body: { ...form }, if_match: wishes?.match ?? "" };
  await api.call("POST /v1/changes", { body: { changes: [save, { method: "POST", path: `${path}/publish` }] } });
  return (await api.call("GET /v1/rules/{id}", { path: { id } })).data;
}

/** A rule's editor, validation results, test and version history. */
export function OneRule({ rule }: { rule: Rule }) {
  const path = { id: rule.id };
  const publishing = useRef(false);
  const draft = useDraft({
    subject: `rules/${rule.id}`,
    row: rule,
    formOf,
    read: async () => (await api.call("GET /v1/rules/{id}", { path })).data,
    // The form holds every editable field, so the whole rule is saved.
    change: (form) => {
      const put = change("PUT /v1/rules/{id}", { path, body: form });
      return { ...put, make: (wishes?: Wishes) => (publishing.current ? putInForce(rule.id, form, wishes) : put.make(wishes)) };
    },
  });
  const saveAndPublish = async () => {
    publishing.current = true;
    const done = await draft.save();
    publishing.current = false;
    return done;
  };
  const { form } = draft;
  const body = bodyOf(form);
  const judgement = useJudgement(rule.id, form.name, body);
  const may = mayWrite();
  const criteria = useCriteria(body.on.on === "contact_qualified");
  return (
    <CriteriaOfPage.Provider value={criteria}>
      <header class="head">
        <Title up={["rules", t.rules.title]} name={form.name} set={may ? (name) => draft.set({ name }) : undefined} />
        <State rule={rule} />
        {may && (
          <span class="row end">
            {rule.state !== "draft" && (
              <button type="button" class="button" onClick={() => void (rule.state === "paused" ? resume : pause)(rule)}>
                {rule.state === "paused" ? t.rules.resume : t.rules.pause}
              </button>
            )}
            <button type="button" class="button" onClick={async () => (await remove(rule)) && location.assign(at("rules"))}>
              {t.rules.remove}
            </button>
          </span>
        )}
        {!may && <p class="soft">{t.rules.readOnly}</p>}
      </header>
      <div class="form">
        <fieldset disabled={!may}>
          <RuleFields body={body} set={draft.set} judgement={judgement} />
          {may && <PublishBar rule={rule} draft={draft} judgement={judgement} saveAndPublish={saveAndPublish} />}
        </fieldset>
        <aside class="side">
          <Trial id={rule.id} name={form.name} body={body} />
          <History rule={rule} />
        </aside>
      </div>
    </CriteriaOfPage.Provider>
  );
}
