import { lazyScreen } from "../../components/lazyScreen";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

const AgentActivity = lazyScreen(
  () => t.agentActivity.title,
  async () => (await import("../adminScreens")).AgentActivity,
);

export const screen: Screen = {
  route: "person",
  parent: "people",
  title: () => t.agentActivity.title,
  permission: "decisions.read",
  View: ({ rest }) => <AgentActivity key={rest[0]} id={rest[0] ?? ""} />,
};
