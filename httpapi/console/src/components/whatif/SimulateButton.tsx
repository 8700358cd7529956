import { useState } from "preact/hooks";
import type { Calls } from "../../../client/rondo";
import { api, hasPermission } from "../../data/api";
import { useJob } from "../../data/job";
import type { RequestDescription } from "../../data/requestDescription";
import { t } from "../../texts";
import { useModal } from "../useModal";
import { JobStatus } from "./JobStatus";
import { SimulationComparison } from "./SimulationComparison";

type SimulationRequest = Calls["POST /v1/simulations"]["body"];
type SimulatedChanges = NonNullable<SimulationRequest["changes"]>;

/** Converts a write to a change of a draft. */
export const toSimulatedChanges = ({ name, address, body }: RequestDescription) =>
  [{ method: name.split(" ")[0], path: address, body }] as SimulatedChanges;

/** The changes that save and publish a rule. */
export const publishRuleChanges = (id: string, body: object) =>
  [
    { method: "PUT", path: `/v1/rules/${id}`, body },
    { method: "POST", path: `/v1/rules/${id}/publish` },
  ] as SimulatedChanges;

/** Replays the last week with unsaved changes, and shows the result in a dialog. */
export function SimulateButton({ changes, team }: { changes: () => SimulatedChanges; team?: string }) {
  const [request, setRequest] = useState<SimulationRequest>();
  if (!hasPermission("reports.read")) return null;
  return (
    <>
      <button type="button" class="button plain" onClick={() => setRequest({ changes: changes(), ...(team && { team }) })}>
        {t.whatIf.button}
      </button>
      {request && <SimulationDialog request={request} onClose={() => setRequest(undefined)} />}
    </>
  );
}

function SimulationDialog({ request, onClose }: { request: SimulationRequest; onClose: () => void }) {
  const dialog = useModal();
  const job = useJob((signal) => api.call("POST /v1/simulations", { body: request }, { signal }), [request]);
  return (
    <dialog ref={dialog} class={job.result ? "what-if done" : "what-if"} aria-labelledby="what-if-title" onClose={onClose}>
      <header class="row">
        <h2 id="what-if-title" class="grow">
          {t.whatIf.title}
        </h2>
        <button type="button" class="button" onClick={() => dialog.current?.close()}>
          {job.result || job.errorMessage ? t.whatIf.close : t.whatIf.cancel}
        </button>
      </header>
      {job.result ? <SimulationComparison result={job.result} /> : <JobStatus job={job} label={t.whatIf.running} />}
    </dialog>
  );
}
