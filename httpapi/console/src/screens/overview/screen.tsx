import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { OverviewScreen } from "./OverviewScreen";

export const screen: Screen = {
  route: "now",
  title: () => t.overview.title,
  permission: "teams.read",
  nav: { icon: "now", order: 10, key: "n" },
  rendersWhileLoading: true,
  View: OverviewScreen,
};
