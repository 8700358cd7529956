import type { Participant } from "../../../client/rondo";
import { agents } from "../../data/directory";
import { groups } from "../../data/groups";

// An earlier version can name agents and groups that have been deleted since, which the API would reject.

export const stillExists = ({ agent, group }: Pick<Participant, "agent"> & Partial<Participant>) =>
  agent ? agents.value.has(agent) : groups.value.has(group ?? "");

export const withoutDeletedAgents = (limits: Record<string, number>) =>
  Object.fromEntries(Object.entries(limits).filter(([agent]) => stillExists({ agent })));
