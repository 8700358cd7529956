import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { Cluster } from "./Cluster";

export const screen: Screen = {
  route: "cluster",
  title: () => t.cluster.title,
  permission: "cluster.read",
  nav: { icon: "nodes", order: 200, key: "c" },
  worksWithoutDirectory: true,
  View: Cluster,
};
