import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { Schedules } from "./Schedules";

export const screen: Screen = {
  route: "schedules",
  title: () => t.schedules.title,
  permission: "schedules.read",
  nav: { icon: "week", order: 140, key: "s" },
  View: Schedules,
};
