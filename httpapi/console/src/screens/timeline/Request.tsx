import type { Conversation } from "../../../client/rondo";
import { ChannelIcon } from "../../components/ChannelIcon";
import { LinkedText } from "../../components/LinkedText";
import { Timestamp } from "../../components/time";
import { getCustomer } from "../../data/customers";
import { inboxes, inboxName } from "../../data/directory";
import { canAdminister } from "../../data/roles";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { isStandaloneLead } from "./Lead";
import { ReplyBar } from "./ReplyBar";
import { Submissions } from "./Submissions";

/** What the customer wants, and the way to reply. */
export function Request({ row, botNote }: { row: Conversation; botNote: string | undefined }) {
  return (
    <section class="request" aria-label={t.requests.title}>
      <p class="row small soft">
        <ChannelIcon row={row} />
        <bdi class="cut">{inboxName(row.inbox) || t.lists.kinds[row.kind]}</bdi>
        <bdi class="cut end">
          <LinkedText text={getCustomer(row.id)?.address} />
        </bdi>
      </p>
      {(row.kind !== "lead" || row.preview) && <Preview row={row} />}
      {botNote && <Message label={t.requests.botNote} text={botNote} />}
      <Submissions row={row} />
      {isStandaloneLead(row) && row.keep_open && row.status === "open" && <p class="small dim">{t.leads.open}</p>}
      <ReplyBar row={row} />
    </section>
  );
}

function Preview({ row }: { row: Conversation }) {
  if (!row.preview) return <MissingPreview row={row} />;
  const { subject, first, latest } = row.preview;
  return (
    <>
      {subject && (
        <h2 class="subject" dir="auto">
          {subject}
        </h2>
      )}
      {latest && <Message label={t.requests.latest} time={row.last_inbound_at} text={latest} />}
      {first && <Message label={latest && t.requests.first} text={first} />}
    </>
  );
}

function Message({ label, time, text }: { label: string | undefined; time?: string | null; text: string }) {
  return (
    <div class="message">
      {label && (
        <p class="row small dim">
          {label} {time && <Timestamp class="end" time={time} />}
        </p>
      )}
      <p class="message-text" dir="auto">
        <LinkedText text={text} />
      </p>
    </div>
  );
}

function MissingPreview({ row }: { row: Conversation }) {
  const inbox = inboxes.value.get(row.inbox ?? "");
  if (!inbox || inbox.previews) return <p class="soft">{t.requests.noText}</p>;
  return (
    <p class="soft">
      {t.requests.previewsOff}{" "}
      {canAdminister() && (
        <a class="link" href={routeUrl("inboxes", inbox.id)}>
          {t.requests.turnOn}
        </a>
      )}
    </p>
  );
}
