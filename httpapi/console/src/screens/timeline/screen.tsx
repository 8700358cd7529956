import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { Conversation } from "./Conversation";

export const screen: Screen = {
  route: "story",
  title: () => t.timeline.title,
  permission: "conversations.read",
  rendersWhileLoading: true,
  View: ({ rest }) => <Conversation key={rest[0]} id={rest[0] ?? ""} />,
};
