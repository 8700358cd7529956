import type { Calls, Inbox, Participant } from "../../../client/rondo";
import { mergeLists } from "../../data/merge";
import { keyOf } from "../../parts/People";
import type { ServiceLevelForm } from "../../parts/ServiceLevel";

/** The editable fields of an inbox, flattened. */
export function formOf({ name, channel, assignment, access, members, capacity, service_level }: Inbox) {
  const others = { open: capacity.open, service_level: service_level as ServiceLevelForm | null };
  return { name, kind: channel.kind, address: channel.address, access, members, ...others, ...assignment };
}

export type InboxForm = ReturnType<typeof formOf>;

export const merges = { access: mergeLists<Participant>(keyOf), members: mergeLists<Participant>(keyOf) };

const ownFields: Array<keyof InboxForm> = ["name", "access", "members", "service_level"];
const ofChannel: Array<keyof InboxForm> = ["kind", "address"];

/** Builds the patch that saves the given fields. */
export function patchOf(form: InboxForm, changed: Array<keyof InboxForm>): Calls["PATCH /v1/inboxes/{id}"]["body"] {
  const pick = (keys: Array<keyof InboxForm>) => Object.fromEntries(keys.map((key) => [key, form[key]]));
  const assignment = changed.filter((key) => key !== "open" && !ownFields.includes(key) && !ofChannel.includes(key));
  const channel = changed.some((key) => ofChannel.includes(key));
  return {
    ...pick(changed.filter((key) => ownFields.includes(key))),
    ...(channel && { channel: pick(ofChannel) }),
    ...(assignment.length && { assignment: pick(assignment) }),
    ...(changed.includes("open") && { capacity: { open: form.open } }),
  };
}
