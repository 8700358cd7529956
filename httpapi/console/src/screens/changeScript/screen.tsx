import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.copy.script;

export const screen: Screen = {
  route: "did",
  title,
  permission: "self.read",
  worksWithoutDirectory: true,
  View: lazyScreen(title, async () => (await import("./ChangeScript")).ChangeScript),
};
