import { Refusal } from "../../../client/rondo";
import type { Job } from "../../data/job";
import { t } from "../../texts";

/** The code of a job's first validation error, or of the problem itself. */
export const jobErrorCode = ({ error }: Job<unknown>) =>
  error instanceof Refusal ? (error.problem.errors?.[0]?.code ?? error.problem.code) : "";

/** Shows the progress of a job, or why it failed. */
export function JobStatus({ job, label }: { job: Job<unknown>; label: string }) {
  if (job.errorMessage) return <p role="alert">{t.whatIf.faults[jobErrorCode(job)] ?? job.errorMessage}</p>;
  return (
    <label class="job soft">
      {label}
      <progress value={job.progress} />
    </label>
  );
}
