import { useEffect, useState } from "preact/hooks";
import { formatError } from "./draft";

export interface Job<R> {
  /** The share of the work that is done, from 0 to 1. */
  progress: number;
  result?: R;
  /** Why the job failed. */
  error?: unknown;
  errorMessage: string;
}

type JobRequest<R> = (signal: AbortSignal) => Promise<{ data: { progress: number; result: R | null } }>;

/** Repeats a request until it has a result. The node cancels the work when the component stops asking. */
export function useJob<R>(request: JobRequest<R> | undefined, inputs: unknown[]): Job<R> {
  const [job, setJob] = useState<Job<R>>({ progress: 0, errorMessage: "" });
  useEffect(() => {
    const stop = new AbortController();
    const run = async (next: JobRequest<R>) => {
      for (;;) {
        const { progress, result } = (await next(stop.signal)).data;
        setJob({ progress, errorMessage: "", ...(result && { result }) });
        if (result) return;
      }
    };
    setJob({ progress: 0, errorMessage: "" });
    if (request) run(request).catch((error) => stop.signal.aborted || setJob({ progress: 0, error, errorMessage: formatError(error) }));
    return () => stop.abort();
  }, inputs);
  return job;
}
