import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

export const screen: Screen = {
  route: "wallboard",
  title: () => t.sla.wallboard.title,
  permission: "teams.read",
  rendersWhileLoading: true,
  View: lazyScreen(
    () => t.sla.wallboard.title,
    async () => (await import("./Wallboard")).Wallboard,
  ),
};
