import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.rules.title;

export const screen: Screen = {
  route: "rules",
  title,
  permission: "rules.read",
  nav: { icon: "rule", order: 130, key: "u" },
  View: lazyScreen(title, async () => (await import("./Rules")).Rules),
};
