import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.timeline.title;

export const screen: Screen = {
  route: "story",
  title,
  permission: "conversations.read",
  rendersWhileLoading: true,
  View: lazyScreen(title, async () => (await import("./ConversationPage")).ConversationPage),
};
