import { type Fault, NoAnswer, type Problem, Refusal } from "../../client/rondo";
import { interpolate, t } from "../texts";
import { formatDuration } from "../texts/times";

export const toSentence = (detail: string) => detail.replace(/^./, (letter) => letter.toUpperCase()).replace(/[^.?!]$/, "$&.");

/** Returns the message for a validation error, chosen by its code and field. Without limits or a value, it is more general. */
export function describeFieldError(error: Fault): string {
  const { code, detail, pointer = "", min, max, value } = error;
  const { fields, limits } = t.errors;
  const isDuration = pointer.endsWith("_seconds");
  const format = (n: number) => (isDuration ? formatDuration(n * 1000) : n.toLocaleString(t.language));
  if (min !== undefined && max !== undefined && (["out_of_range", "range", "required"].includes(code) || isDuration))
    return interpolate(isDuration ? limits.duration : limits.number, { min: format(min), max: format(max) });
  const tooMuch = limits.atMost[code];
  if (max !== undefined && tooMuch) return interpolate(tooMuch, { max: format(max) });
  const text = fields[`${code} ${pointer.split("/").at(-1)}`] ?? fields[code];
  const usable = text && (value !== undefined || !text.includes("{value}"));
  return interpolate(usable ? text : t.errors.invalid, { value: value ?? "", detail: toSentence(detail) });
}

/** Returns the message for a rejected request. */
export function describeProblem({ status, code, detail, errors }: Problem): string {
  if (status === 401) return t.errors.signedOut;
  if (errors?.length) return [...new Set(errors.map(describeFieldError))].join(" ");
  return interpolate(t.errors.requests[code] ?? t.errors.rejected, { detail: toSentence(detail) });
}

/** Returns the message for a failed request, or "" if there is no error. */
export function formatError(error: unknown): string {
  if (!error) return "";
  if (error instanceof Refusal) return describeProblem(error.problem);
  return error instanceof NoAnswer && error.outcome === "unknown" ? t.actions.unknown : t.actions.failed;
}

/** Returns the validation errors by JSON pointer, such as /members/0. */
export function getFieldErrors(error: unknown): Record<string, string> {
  const fieldErrors = error instanceof Refusal ? error.fields : [];
  return Object.fromEntries(fieldErrors.map((fieldError) => [fieldError.pointer ?? "", describeFieldError(fieldError)]));
}

/** Lists validation errors with the labels of their fields. The innermost part of a pointer that has a label names the field. */
export function summarizeFieldErrors(fieldErrors: Record<string, string>, labels: Record<string, string>): string {
  const lines = Object.entries(fieldErrors).map(([pointer, text]) => {
    const label = labels[pointer.split("/").findLast((part) => Object.hasOwn(labels, part)) ?? ""];
    return label ? `${label}: ${text}` : text;
  });
  return [...new Set(lines)].join(" ");
}
