import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { ChangeScript } from "./ChangeScript";

export const screen: Screen = {
  route: "did",
  title: () => t.copy.script,
  permission: "self.read",
  worksWithoutDirectory: true,
  View: ChangeScript,
};
