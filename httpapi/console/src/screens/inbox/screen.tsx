import { useLayoutEffect } from "preact/hooks";
import { currentAgentId, currentUser } from "../../data/api";
import { type ConversationFilter, claimable, conversationsUrl } from "../../data/conversationFilter";
import { agents } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import type { Screen } from "../../shell/screens";
import { t } from "../../texts";

/** Returns the filter of a built-in or saved view. */
function filterOfView(view: string): ConversationFilter & { view?: string } {
  const builtIn = new Map<string, ConversationFilter>([
    ["mine", currentAgentId() || !currentUser.value?.controlled ? { assignee: "me" } : {}],
    ["team", { ...claimable, team: agents.value.get(currentAgentId())?.teams.join(",") }],
    ["unassigned", claimable],
    ["outbound", { state: "outbound" }],
    ["following", { follower: "me" }],
    ["waiting", { state: "waiting" }],
    ["held", { state: "held" }],
    ["all", { status: "all", sort: "-opened_at" }],
  ]);
  return view.startsWith("team=") ? { ...claimable, team: view.slice("team=".length) } : (builtIn.get(view) ?? { view });
}

function Redirect({ rest: [view, id] }: { rest: string[] }) {
  const target = view === "told" ? routeUrl("notifications") : conversationsUrl(filterOfView(view || "mine"), id);
  useLayoutEffect(() => location.replace(target), [target]);
  return null;
}

/** Redirects #/inbox/VIEW/ID to the list of conversations. Without a view, it leads to the user's own conversations. */
export const screen: Screen = { route: "inbox", title: () => t.lists.title, permission: "conversations.read", View: Redirect };
