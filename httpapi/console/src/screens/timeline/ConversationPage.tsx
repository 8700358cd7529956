import { routeUrl } from "../../shell/route";
import { navigationEntries, navUrl } from "../../shell/screens";
import { useShortcuts } from "../../shell/shortcuts";
import { t } from "../../texts";
import { Conversation } from "./Conversation";

/** A conversation on its own, as opened from a search result, a notification or a link. */
export function ConversationPage({ rest: [id = ""] }: { rest: string[] }) {
  const list = navigationEntries().find((entry) => entry.route === "conversations");
  const listUrl = list ? navUrl(list) : routeUrl();
  useShortcuts({ Escape: () => location.assign(listUrl) });
  return (
    <div class="conversation-page" tabIndex={-1} data-shortcut-area>
      <a class="link soft" href={listUrl}>
        {t.inbox.back}
      </a>
      <Conversation key={id} id={id} />
    </div>
  );
}
