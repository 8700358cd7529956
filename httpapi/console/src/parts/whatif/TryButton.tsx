import { useEffect, useRef, useState } from "preact/hooks";
import type { Calls } from "../../../client/rondo";
import { api, may } from "../../data/api";
import { useJob } from "../../data/job";
import type { Said } from "../../data/said";
import { t } from "../../texts";
import { Comparison } from "./Comparison";
import { JobStatus } from "./JobStatus";
import "./whatif.css";

type Request = Calls["POST /v1/simulations"]["body"];
type Changes = NonNullable<Request["changes"]>;

/** Converts a write to a change of a draft. */
export const changesOf = ({ name, address, body }: Said) => [{ method: name.split(" ")[0], path: address, body }] as Changes;

/** The changes that save and publish a rule. */
export const publishing = (id: string, body: object) =>
  [
    { method: "PUT", path: `/v1/rules/${id}`, body },
    { method: "POST", path: `/v1/rules/${id}/publish` },
  ] as Changes;

/** Replays the last week with unsaved changes, and shows the result in a dialog. */
export function TryButton({ changes, team }: { changes: () => Changes; team?: string }) {
  const [request, setRequest] = useState<Request>();
  if (!may("reports.read")) return null;
  return (
    <>
      <button type="button" class="button plain" onClick={() => setRequest({ changes: changes(), ...(team && { team }) })}>
        {t.whatIf.button}
      </button>
      {request && <Trial request={request} closed={() => setRequest(undefined)} />}
    </>
  );
}

function Trial({ request, closed }: { request: Request; closed: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  const job = useJob((signal) => api.call("POST /v1/simulations", { body: request }, { signal }), [request]);
  return (
    <dialog ref={dialog} class={job.result ? "what-if done" : "what-if"} aria-labelledby="what-if-title" onClose={closed}>
      <header class="row">
        <h2 id="what-if-title" class="grow">
          {t.whatIf.title}
        </h2>
        <button type="button" class="button" onClick={() => dialog.current?.close()}>
          {job.result || job.wrong ? t.whatIf.close : t.whatIf.cancel}
        </button>
      </header>
      {job.result ? <Comparison result={job.result} /> : <JobStatus job={job} label={t.whatIf.running} />}
    </dialog>
  );
}
