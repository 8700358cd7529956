import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.lists.title;

export const screen: Screen = {
  route: "conversations",
  title,
  permission: "conversations.read",
  nav: { icon: "list", order: 24, key: "l" },
  rendersWhileLoading: true,
  View: lazyScreen(title, async () => (await import("./Conversations")).Conversations),
};
