import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { Inbox } from "./Inbox";

export const screen: Screen = {
  route: "inbox",
  title: () => t.inbox.title,
  permission: "conversations.claim",
  nav: { icon: "inbox", order: 5, key: "i" },
  View: Inbox,
};
