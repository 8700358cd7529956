import { lazyScreen } from "../../components/lazyScreen";
import { currentAgentId } from "../../data/api";
import { conversationsUrl } from "../../data/conversationFilter";
import { isAgent } from "../../data/roles";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const title = () => t.lists.title;

export const screen: Screen = {
  route: "conversations",
  title,
  permission: "conversations.read",
  nav: { icon: "inbox", order: 5, key: "l", href: () => conversationsUrl(currentAgentId() && isAgent() ? { assignee: "me" } : {}) },
  rendersWhileLoading: true,
  View: lazyScreen(title, async () => (await import("./Conversations")).Conversations),
};
