import type { Team } from "../../client/rondo";
import { currentAgentId, currentUser, hasPermission } from "./api";
import { agents } from "./directory";
import { keepsPermissions } from "./viewAs";

// While access control is off, the selected agent's role applies. With no agent selected, everything is allowed.
const currentRole = () => currentUser.value?.role ?? (keepsPermissions ? undefined : agents.value.get(currentAgentId())?.role) ?? "admin";

/** Whether the user has the role of an agent, whose work is in the inbox. */
export const isAgent = () => currentRole() === "agent";

/** Whether the user may create and delete teams, and edit agents, groups and inboxes. */
export const canAdminister = () => currentRole() === "admin" && hasPermission("agents.write");

/** Whether the user may edit schedules and set other agents' status. */
export const canSupervise = () => currentRole() === "admin" || currentRole() === "supervisor";

export const canSuperviseTeam = (team: Team) =>
  canSupervise() || team.supervisors.some((listedAgent) => listedAgent.agent === currentAgentId());
