import { useEffect } from "preact/hooks";
import { type Contact, Refusal } from "../../../client/rondo";
import { ContactActions } from "../../components/ContactActions";
import { ContactDetails } from "../../components/ContactDetails";
import { EditableTitle } from "../../components/EditableTitle";
import { NotFound } from "../../components/NotFound";
import { TimeLeft } from "../../components/TimeLeft";
import { Timestamp } from "../../components/time";
import { api } from "../../data/api";
import { contactName, findDuplicates, useContact } from "../../data/contacts";
import { conversationsUrl } from "../../data/conversationFilter";
import { agentName, inboxName, teamName } from "../../data/directory";
import { formatError } from "../../data/draft";
import { useLive } from "../../data/live";
import { Loading } from "../../shell/Frame";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { formatLongDate } from "../../texts/times";
import { describeState } from "../timeline/state";
import { MergeList } from "./Duplicates";

/** A contact's properties, conversations and possible duplicates. The URL of a merged contact leads to the one that was kept. */
export function ContactPage({ id }: { id: string }) {
  const texts = t.contacts;
  const { value: contact, error } = useContact(id);
  const survivor = error instanceof Refusal && error.code === "merged" ? error.problem.contact : undefined;
  useEffect(() => void (survivor && location.replace(routeUrl("contacts", survivor))), [survivor]);
  const up: [string, string] = ["contacts", texts.title];
  if (!contact)
    return error ? (
      <NotFound backLink={up} text={error instanceof Refusal ? texts.notFound : formatError(error)} />
    ) : (
      <Loading title={texts.title} />
    );
  return (
    <>
      <header class="head">
        <EditableTitle backLink={up} name={contactName(contact)} />
        <div class="row wrap end">
          <ContactActions contact={contact} />
        </div>
      </header>
      {contact.erased_at && (
        <p class="contact-notice">{interpolate(texts.erasedOn, { day: formatLongDate(new Date(contact.erased_at)) })}</p>
      )}
      {contact.blocked && <p class="contact-notice">{texts.isBlocked}</p>}
      <div class="contact">
        <section>
          <h2>{t.details.title}</h2>
          <ContactDetails contact={contact} />
        </section>
        <div>
          <ContactConversations id={id} />
          {!contact.erased_at && <PossibleDuplicates contact={contact} />}
        </div>
      </div>
    </>
  );
}

function ContactConversations({ id }: { id: string }) {
  const found = useLive(
    `conversations of ${id}`,
    async (freshness) =>
      (await api.call("GET /v1/conversations", { query: { contact: id, sort: "-opened_at", limit: 20, ...freshness } })).data,
    [`customer:${id}`, `contact:${id}`, "access"],
  ).value;
  return (
    <section>
      <div class="row">
        <h2>{t.lists.title}</h2>
        <a class="link soft end" href={conversationsUrl({ contact: id, status: "all", sort: "-opened_at" })}>
          {t.contacts.allConversations}
        </a>
      </div>
      <ul class="rows">
        {found?.items.map((row) => (
          <li key={row.id}>
            <a class="link grow cut" href={routeUrl("story", row.id)}>
              <bdi>{row.kind === "lead" ? `${t.lists.kinds.lead} · ${teamName(row.team)}` : inboxName(row.inbox)}</bdi>
            </a>
            <bdi class="soft cut">{agentName(row.assignee)}</bdi>
            {row.unanswered && <TimeLeft conversation={row} />}
            <span class="tag">{describeState(row)}</span>
            {row.opened_at && <Timestamp class="small dim number" time={row.opened_at} />}
          </li>
        ))}
      </ul>
      {found?.items.length === 0 && <p class="soft">{t.search.nothingWritten}</p>}
    </section>
  );
}

function PossibleDuplicates({ contact }: { contact: Contact }) {
  const found = useLive(`duplicates of ${contact.id} ${contact.name} ${contact.addresses}`, () => findDuplicates(contact), [
    "contact.merged",
    "contact.erased",
  ]).value;
  return (
    <section>
      <h2>{t.contacts.possibleDuplicates}</h2>
      {found?.length === 0 ? <p class="soft">{t.contacts.noDuplicates}</p> : <MergeList contacts={found ?? []} into={contact} />}
    </section>
  );
}
