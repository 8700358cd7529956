import { signal } from "@preact/signals";
import type { CallName, Given } from "../../client/rondo";
import { type Said, saidOf } from "./said";

/** The writes made from this tab, oldest first. */
export const did = signal<Said[]>([]);

const most = 200;

/** Dry runs and background requests, which are left out of the script. */
const quiet = /\/(preview|lint|try|simulations|staffing|read|sign-out)$/;

/** Secrets must never appear in the script. */
const holdsSecret = (body: unknown) => typeof body === "object" && body !== null && ("secret" in body || "secrets" in body);

export function remember<N extends CallName>(name: N, given: Given<N>): void {
  if (!quiet.test(name) && !holdsSecret(given.body)) rememberAll([saidOf(name, given)]);
}

export function rememberAll(writes: Said[]): void {
  did.value = [...did.value, ...writes].slice(-most);
}
