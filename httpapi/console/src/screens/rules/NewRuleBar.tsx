import { useContext, useEffect, useState } from "preact/hooks";
import { focusBlocker } from "../../components/entry/blockers";
import { publishRuleChanges, SimulateButton } from "../../components/whatif/SimulateButton";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { formatError } from "../../data/draft";
import { routeUrl } from "../../shell/route";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import type { Body } from "./body";
import { describeFinding, type RuleValidation } from "./findings";
import { PublishErrors } from "./PublishBar";
import { CriteriaContext, saveCriteria } from "./QualificationCriteria";
import { DifferenceNotice } from "./RuleDifference";

interface Props {
  name: string;
  /** undefined while the template is incomplete, invalid or loading. */
  body: Body | undefined;
  /** The required field that is still empty, if any. */
  missingInput: string | undefined;
  validation: RuleValidation | undefined;
  onSaved: () => void;
  /** undefined while nothing has been entered. */
  onDiscard: (() => void) | undefined;
}

/** Saves a new rule as a draft or publishes it. */
export function NewRuleBar({ name, body, missingInput, validation, onSaved, onDiscard }: Props) {
  const criteria = useContext(CriteriaContext);
  const [busy, setBusy] = useState(false);
  const [waiting, setWaiting] = useState<{ publish: boolean }>();
  const [error, setError] = useState("");
  // The field that was empty at the last click. It is named only until it is filled in.
  const [reportedInput, setReportedInput] = useState<string>();
  const isStillMissing = missingInput !== undefined && missingInput === reportedInput;
  const errors = validation?.findings.filter((finding) => finding.severity === "error") ?? [];
  const save = async (publish: boolean) => {
    if (busy || focusBlocker(document.querySelector("main"))) return;
    setError("");
    setReportedInput(missingInput);
    setWaiting(missingInput || body ? undefined : { publish });
    if (missingInput || !body || (publish && errors.length)) return;
    setBusy(true);
    try {
      if (!(await saveCriteria(criteria))) return;
      await saveNewRule(name, body, publish);
      onSaved();
    } catch (error) {
      setError(formatError(error));
    } finally {
      setBusy(false);
    }
  };
  // A click made before the template has loaded is applied once it has.
  useEffect(() => {
    if (waiting && body) void save(waiting.publish);
  }, [waiting, body !== undefined]);
  return (
    <section class="save" aria-label={t.setup.unsaved}>
      <div class="grow">
        <DifferenceNotice body={body} />
        <PublishErrors errors={errors.map(describeFinding)} />
        <p role="alert">{isStillMissing ? interpolate(t.rules.required, { what: missingInput }) : error}</p>
      </div>
      {onDiscard && (
        <a class="button plain" href={routeUrl("rules")} onClick={onDiscard}>
          {t.setup.discard}
        </a>
      )}
      {body && !missingInput && errors.length === 0 && (
        <SimulateButton changes={() => publishRuleChanges(`draft-${Date.now()}`, { name, ...body })} />
      )}
      <button type="button" class="button plain" aria-disabled={busy} onClick={() => void save(false)}>
        {t.rules.save}
      </button>
      <button
        type="button"
        class="button"
        aria-disabled={busy || errors.length > 0}
        aria-describedby="against"
        onClick={() => void save(true)}
      >
        {t.rules.publish}
      </button>
    </section>
  );
}

/** Ids that are reserved as routes under /v1/rules. */
const reservedIds = ["order", "fields", "templates"];

async function saveNewRule(name: string, body: Body, publish: boolean): Promise<void> {
  const id = await createWithUniqueId(name, async (expected) => {
    const free = reservedIds.includes(expected) ? `${expected}-rule` : expected;
    const path = `/v1/rules/${free}`;
    const changes = [{ method: "PUT" as const, path, body: { name, ...body }, if_match: "0" }];
    const inForce = { method: "POST" as const, path: `${path}/publish` };
    await api.call("POST /v1/changes", { body: { changes: publish ? [...changes, inForce] : changes } });
    return free;
  });
  location.hash = routeUrl("rules", id);
  showToast(publish ? interpolate(t.rules.published, { rule: name }) : t.rules.saved);
}
