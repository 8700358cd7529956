import { currentAgentId } from "../../data/api";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";
import { AgentPicker } from "../conversations/AgentPicker";
import { Notifications } from "./Notifications";

export const screen: Screen = {
  route: "notifications",
  title: () => t.inbox.notifications,
  permission: "notifications.read",
  View: () => (
    <>
      <header class="head">
        <h1>{t.inbox.notifications}</h1>
      </header>
      {currentAgentId() ? <Notifications /> : <AgentPicker />}
    </>
  ),
};
