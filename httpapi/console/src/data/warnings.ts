import { signal } from "@preact/signals";
import type { Agent } from "../../client/rondo";

/** The parts of a response that can have warnings. */
interface WriteResponse {
  warnings?: Array<{ code: string; detail: string; count?: number | null }>;
  presence?: Agent["presence"];
  contact?: WriteResponse | null;
  changes?: Array<{ body: WriteResponse | null }>;
}

export interface WriteWarning {
  code: string;
  detail: string;
  count?: number | null;
  /** The resource that was written. */
  subject: string;
  /** When a shift ends the absence that the warning is about. */
  shiftAt: string | null | undefined;
}

/** The warnings about this tab's writes that the user has not dismissed. */
export const writeWarnings = signal<WriteWarning[]>([]);

function listWarnings(subject: string, response: WriteResponse | null | undefined): WriteWarning[] {
  if (!response) return [];
  const absences = [response.presence, ...(response.presence?.plans ?? [])];
  const shiftAt = absences.find((absence) => absence?.ends_with_shift_at)?.ends_with_shift_at;
  const parts = [response.contact, ...(response.changes ?? []).map((change) => change.body)];
  return [
    ...(response.warnings ?? []).map((warning) => ({ ...warning, subject, shiftAt })),
    ...parts.flatMap((part) => listWarnings(subject, part)),
  ];
}

/** Shows the warnings in the response to a write. They replace the earlier ones about the same resource, which it may have fixed. */
export function showWarnings(subject: string, response: unknown): void {
  const others = writeWarnings.value.filter((warning) => warning.subject !== subject);
  const found = listWarnings(subject, response as WriteResponse | undefined);
  if (found.length || others.length < writeWarnings.value.length) writeWarnings.value = [...others, ...found];
}
