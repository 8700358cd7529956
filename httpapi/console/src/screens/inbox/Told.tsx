import { act } from "../../data/acts";
import { api, me } from "../../data/api";
import { customerName } from "../../data/customers";
import { actorName, teamName } from "../../data/directory";
import { useLive } from "../../data/live";
import { At } from "../../parts/time";
import { NoticeSwitches } from "../../shell/NoticeSwitches";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";

/** These kinds follow the name after a colon. The others continue the sentence that the name starts. */
const besides = ["waiting", "rule", "new_work"];

/** An agent's notifications and notification settings. */
export function Told() {
  const path = { id: me() };
  const told = useLive(
    "told",
    async (fresh) => (await api.call("GET /v1/agents/{id}/notifications", { path, query: { limit: 100, ...fresh } })).data,
    (event) => event.data.notices.length > 0 || event.type.startsWith("notifications."),
  );
  const rows = told.value?.items ?? [];
  const newest = rows[0]?.id;
  return (
    <div class="told">
      <p class="row wrap">
        <NoticeSwitches class="row" />
        {newest && Boolean(told.value?.unread) && (
          <button
            type="button"
            class="button end"
            onClick={() => void act("POST /v1/agents/{id}/notifications/read", { path, body: { up_to: newest } })}
          >
            {t.inbox.read}
          </button>
        )}
      </p>
      {told.value && !rows.length && <p class="empty">{t.inbox.notTold}</p>}
      <ul class="rows">
        {rows.map((row) => (
          <li key={row.id} class={row.read ? "soft" : "unread"}>
            <span class="grow">
              {row.conversation ? (
                <a href={at("story", row.conversation)}>
                  <bdi>{customerName(row.conversation)}</bdi>
                </a>
              ) : (
                row.team && teamName(row.team)
              )}
              {besides.includes(row.kind) ? ": " : " "}
              {fill(t.notice[row.kind] ?? row.kind, { by: actorName(row.actor ?? "") })}
            </span>
            <At class="small dim" time={row.at} />
          </li>
        ))}
      </ul>
    </div>
  );
}
