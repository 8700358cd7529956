import type { Notification } from "../../../client/rondo";
import { ConfirmAllButton } from "../../components/ConfirmAllButton";
import { Timestamp } from "../../components/time";
import { runAction } from "../../data/actions";
import { api, currentAgentId } from "../../data/api";
import { waitingCustomersUrl } from "../../data/conversationFilter";
import { customerName } from "../../data/customers";
import { teamName } from "../../data/directory";
import { useLive } from "../../data/live";
import { NotificationSwitches } from "../../shell/NotificationSwitches";
import { describeAlertReasons, describeEscalation, noticeText } from "../../shell/notifications";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

/** These kinds follow the name after a colon. The others continue the sentence that the name starts. */
const kindsAfterColon = ["waiting", "rule", "new_work"];

/** Only a lead belongs to no inbox. */
const isAboutLead = ({ inbox }: Notification) => inbox === null;

/** An agent's notifications and notification settings. */
export function Notifications() {
  const path = { id: currentAgentId() };
  const notifications = useLive(
    "told",
    async (freshness) => (await api.call("GET /v1/agents/{id}/notifications", { path, query: { limit: 100, ...freshness } })).data,
    [`notices:${path.id}`],
  );
  const rows = notifications.value?.items ?? [];
  const newest = rows[0]?.id;
  return (
    <div class="told">
      <div class="row wrap">
        <NotificationSwitches class="row" />
        {newest && Boolean(notifications.value?.unread) && (
          <ConfirmAllButton
            name={t.inbox.read}
            run={() => void runAction("POST /v1/agents/{id}/notifications/read", { path, body: { up_to: newest } })}
          />
        )}
      </div>
      {notifications.value && !rows.length && <p class="empty">{t.inbox.notTold}</p>}
      <ul class="rows">
        {rows.map((row) => (
          <li key={row.id} class={row.read ? "soft" : "unread"}>
            <span class="grow">
              {row.conversation ? (
                <a href={routeUrl("story", row.conversation)}>
                  <bdi>{customerName(row.conversation)}</bdi>
                </a>
              ) : row.kind === "waiting" ? (
                <a href={waitingCustomersUrl(row.team)}>
                  <bdi>{row.team ? teamName(row.team) : t.problems.waitingCustomers}</bdi>
                </a>
              ) : (
                row.team && teamName(row.team)
              )}
              {kindsAfterColon.includes(row.kind) ? ": " : " "}
              {row.escalation ? describeEscalation(row.escalation) : noticeText(row.kind, isAboutLead(row)) + describeAlertReasons(row)}
            </span>
            <Timestamp class="small dim" time={row.at} />
          </li>
        ))}
      </ul>
    </div>
  );
}
