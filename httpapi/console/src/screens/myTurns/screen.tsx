import { lazyScreen } from "../../components/lazyScreen";
import { currentAgentId } from "../../data/api";
import { teams } from "../../data/directory";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const isShown = () => [...teams.value.values()].some((team) => team.show_turns && team.seats.includes(currentAgentId()));

export const screen: Screen = {
  route: "turns",
  title: () => t.reports.myTurns,
  permission: "decisions.read",
  nav: { icon: "team", order: 66, key: "m", isShown },
  View: lazyScreen(
    () => t.reports.myTurns,
    async () => (await import("./MyTurns")).MyTurns,
  ),
};
