import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { Inboxes } from "./Inboxes";

export const screen: Screen = {
  route: "inboxes",
  title: () => t.inboxes.title,
  permission: "inboxes.read",
  nav: { icon: "door", order: 120, key: "b" },
  View: Inboxes,
};
