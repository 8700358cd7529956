import { teams } from "../../data/directory";
import { canSuperviseTeam } from "../../data/roles";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { Teams } from "./Teams";

export const screen: Screen = {
  route: "teams",
  title: () => t.teams.title,
  permission: "teams.read",
  nav: { icon: "team", order: 110, key: "t", forAgent: () => [...teams.value.values()].some(canSuperviseTeam) },
  View: Teams,
};
