import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { AgentsScreen } from "./AgentsScreen";

export const screen: Screen = {
  route: "people",
  title: () => t.agents.title,
  permission: "agents.read",
  nav: { icon: "people", order: 60, key: "p" },
  View: AgentsScreen,
};
