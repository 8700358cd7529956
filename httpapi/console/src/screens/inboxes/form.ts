import type { Calls, Inbox, Participant } from "../../../client/rondo";
import { participantKey } from "../../components/ParticipantPicker";
import type { ServiceLevelForm } from "../../components/ServiceLevel";
import { mergeLists, toReplacingPatch } from "../../data/merge";

/** The editable fields of an inbox, flattened. */
export function toForm(inbox: Inbox) {
  const { name, channel, assignment, access, members, excluded = [], previews, reply_url, capacity, service_level, phone_region } = inbox;
  const others = { excluded, previews, reply_url, open: capacity.open, service_level: service_level as ServiceLevelForm | null };
  const lists = { access, members, individual_capacities: capacity.agents };
  return { name, kind: channel.kind, address: channel.address, phone_region, ...lists, ...others, ...assignment };
}

export type InboxForm = ReturnType<typeof toForm>;

export const fieldMergers = {
  access: mergeLists<Participant>(participantKey),
  members: mergeLists<Participant>(participantKey),
  excluded: mergeLists<Participant>(participantKey),
};

const ownFields: Array<keyof InboxForm> = [
  "name",
  "access",
  "members",
  "excluded",
  "previews",
  "reply_url",
  "service_level",
  "phone_region",
];
const channelFields: Array<keyof InboxForm> = ["kind", "address"];

/** Builds the patch that saves the given fields. */
export function toPatch(form: InboxForm, changed: Array<keyof InboxForm>, saved: Inbox): Calls["PATCH /v1/inboxes/{id}"]["body"] {
  const before = toForm(saved);
  const patchOf = (key: keyof InboxForm) => toReplacingPatch(before[key], form[key]);
  const pick = (keys: Array<keyof InboxForm>) => Object.fromEntries(keys.map((key) => [key, patchOf(key)]));
  const capacity = changed.filter((key) => key === "open" || key === "individual_capacities");
  const assignment = changed.filter((key) => ![...capacity, ...ownFields, ...channelFields].includes(key));
  const channel = changed.some((key) => channelFields.includes(key));
  return {
    ...pick(changed.filter((key) => ownFields.includes(key))),
    ...(channel && { channel: pick(channelFields) }),
    ...(assignment.length && { assignment: pick(assignment) }),
    ...(capacity.length && { capacity: Object.fromEntries(capacity.map((key) => [key === "open" ? key : "agents", patchOf(key)])) }),
  };
}
