import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.imports.title;

export const screen: Screen = {
  route: "import",
  title,
  permission: "agents.read",
  View: lazyScreen(title, async () => (await import("./ImportScreen")).ImportScreen),
};
