import type { Fault, Problem } from "./schema.js";

/** Thrown when the server rejects a request. */
export class Refusal extends Error {
  override readonly name = "Refusal";

  constructor(readonly problem: Problem) {
    super(problem.errors?.[0]?.detail ?? problem.detail);
  }

  /** The machine-readable error code, such as not_found. */
  get code(): string {
    return this.problem.code;
  }

  /** The human-readable error message. */
  get detail(): string {
    return this.problem.detail;
  }

  /** Validation errors, each with a JSON pointer to the field. */
  get fields(): Fault[] {
    return this.problem.errors ?? [];
  }
}

/** Thrown when no node responds before the timeout. */
export class NoAnswer extends Error {
  override readonly name = "NoAnswer";

  constructor(
    /** The outcome of the write. If it is "unknown", retry with the same idempotency key. */
    readonly outcome: "committed" | "rejected" | "unknown",
    readonly key?: string,
  ) {
    super(`no node responded before the timeout${outcome === "rejected" ? "" : `; outcome of the write: ${outcome}`}`);
  }
}

/** Thrown when every node's TLS certificate is rejected. Nothing was sent, and retrying does not help. */
export class Untrusted extends Error {
  override readonly name = "Untrusted";

  constructor(cause: Error) {
    super(`${cause.message}; use a host name in the node's certificate, and trust its CA with NODE_EXTRA_CA_CERTS=ca.crt`, { cause });
  }
}

/** Counts the rejected certificates of one operation. Browsers hide this cause, so they retry instead. */
export class TlsFailureCounter {
  #rejected = 0;

  constructor(readonly nodes: number) {}

  /** Notes a failed attempt, and throws once the first attempt on each node has failed at its certificate. */
  note(error: unknown, attempts: number): void {
    const cause = error instanceof Error ? error.cause : undefined;
    if (!(cause instanceof Error && "code" in cause && /CERT|UNABLE_TO_VERIFY/.test(String(cause.code)))) return;
    if (++this.#rejected >= this.nodes && this.#rejected > attempts) throw new Untrusted(cause);
  }
}

/** Converts an error response to a Refusal. The body may come from a proxy and need not be a problem document. */
export function parseErrorResponse(status: number, text: string): Refusal {
  try {
    const problem: unknown = JSON.parse(text);
    if (isProblem(problem)) return new Refusal(problem);
  } catch {
    // not JSON
  }
  return new Refusal({
    type: "about:blank",
    status,
    code: "no_problem",
    title: `Status ${status}`,
    detail: text.slice(0, 500) || `status ${status}`,
  });
}

const isProblem = (value: unknown): value is Problem => typeof value === "object" && value !== null && "code" in value && "detail" in value;
