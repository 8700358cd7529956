import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

export const screen: Screen = {
  route: "reports",
  title: () => t.reports.title,
  permission: "reports.read",
  nav: { icon: "chart", order: 65, key: "r" },
  rendersWhileLoading: true,
  View: lazyScreen(
    () => t.reports.title,
    async () => (await import("./Reports")).Reports,
  ),
};
