import { useContext, useEffect, useState } from "preact/hooks";
import { api } from "../../data/api";
import { wordsOf } from "../../data/draft";
import { make } from "../../data/make";
import { publishing, TryButton } from "../../parts/whatif/TryButton";
import { at } from "../../shell/route";
import { say } from "../../shell/toast";
import { fill, t } from "../../texts";
import type { Body } from "./body";
import type { Judgement } from "./findings";
import { Against } from "./PublishBar";
import { CriteriaOfPage, saveCriteria } from "./Qualified";

interface Props {
  name: string;
  /** undefined while the template is incomplete, invalid or loading. */
  body: Body | undefined;
  /** The required field that is still empty, if any. */
  lacks: string | undefined;
  judgement: Judgement | undefined;
}

/** Saves a new rule as a draft or publishes it. */
export function NewBar({ name, body, lacks, judgement }: Props) {
  const criteria = useContext(CriteriaOfPage);
  const [busy, setBusy] = useState(false);
  const [waiting, setWaiting] = useState<{ publish: boolean }>();
  const [wrong, setWrong] = useState("");
  const errors = judgement?.findings.filter((one) => one.severity === "error") ?? [];
  const save = async (publish: boolean) => {
    if (busy) return;
    setWrong(lacks ? fill(t.rules.lacks, { what: lacks }) : "");
    setWaiting(lacks || body ? undefined : { publish });
    if (lacks || !body || (publish && errors.length)) return;
    setBusy(true);
    try {
      if (await saveCriteria(criteria)) await keep(name, body, publish);
    } catch (error) {
      setWrong(wordsOf(error));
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
        <Against errors={errors.map((one) => one.detail)} />
        <p role="alert">{wrong}</p>
      </div>
      {body && !lacks && errors.length === 0 && <TryButton changes={() => publishing(`draft-${Date.now()}`, { name, ...body })} />}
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
const taken = ["order", "fields", "templates"];

async function keep(name: string, body: Body, publish: boolean): Promise<void> {
  const id = await make(name, async (wanted) => {
    const free = taken.includes(wanted) ? `${wanted}-rule` : wanted;
    const path = `/v1/rules/${free}`;
    const changes = [{ method: "PUT" as const, path, body: { name, ...body }, if_match: "0" }];
    const inForce = { method: "POST" as const, path: `${path}/publish` };
    await api.call("POST /v1/changes", { body: { changes: publish ? [...changes, inForce] : changes } });
    return free;
  });
  location.hash = at("rules", id);
  say(publish ? fill(t.rules.published, { rule: name }) : t.rules.saved);
}
