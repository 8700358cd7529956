import type { Conversation, Story } from "../../../client/rondo";
import { act } from "../../data/acts";
import { api, may } from "../../data/api";
import { useContact } from "../../data/contacts";
import { conversationsAt } from "../../data/conversationFilter";
import { listPauseMs } from "../../data/counts";
import { inboxName, nameOf, teamName } from "../../data/directory";
import { useLive } from "../../data/live";
import { AddValue, Chips } from "../../parts/Chips";
import { ContactActions } from "../../parts/ContactActions";
import { ContactDetails, Detail } from "../../parts/ContactDetails";
import { TimeLeft } from "../../parts/TimeLeft";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { span } from "../../texts/times";
import { Notes } from "./Notes";
import { priorities } from "./priority";

/** The panel beside a conversation: its properties, its notes and its contact. */
export function Details({ row, story }: { row: Conversation; story: Story }) {
  const contact = useContact(row.contact).value;
  const words = t.details;
  return (
    <aside class="panel" aria-label={words.title}>
      <section>
        <h2>{words.conversation}</h2>
        <Properties row={row} />
      </section>
      <Notes row={row} story={story} erased={Boolean(contact?.erased_at)} />
      {contact && (
        <section>
          <div class="row">
            <h2>{words.contact}</h2>
            {contact.blocked && <span class="small late">{t.contacts.statuses.true}</span>}
            <a class="link soft small end" href={at("contacts", contact.id)}>
              {words.openContact}
            </a>
          </div>
          {contact.erased_at ? <p class="soft">{t.contacts.erasedName}</p> : <ContactDetails contact={contact} />}
          <div class="row wrap contact-actions">
            <ContactActions contact={contact} />
          </div>
        </section>
      )}
    </aside>
  );
}

/** The deadline for a reply, and the position in the queue. */
function Wait({ row }: { row: Conversation }) {
  const { id, service_level: level } = row;
  const queued = row.assignment.state === "waiting";
  // The position also changes with the team's other conversations, which do not reload the page.
  const latest = useLive(
    `queue ${id} ${row.revision}`,
    async (fresh) => (queued ? (await api.call("GET /v1/conversations/{id}", { path: { id }, query: fresh })).data : undefined),
    (event) => queued && event.data.team === row.team,
    listPauseMs,
  ).value;
  const { queue_position: position, estimated_wait_seconds: seconds } = (queued && latest) || row;
  return (
    <>
      {level && (level.breached || !level.ended_at) && (
        <Detail name={t.lists.columns.deadline}>
          <TimeLeft conversation={row} />
        </Detail>
      )}
      {position && (
        <Detail name={t.details.queue}>
          {fill(t.details.position, { position: t.lists.number(position) })}
          {seconds !== null && `, ${fill(t.details.estimate, { time: span(seconds * 1000) })}`}
        </Detail>
      )}
    </>
  );
}

/** What the conversation requires of its assignee, and whom it excludes. */
function Requires({ requires }: Pick<Conversation, "requires">) {
  const words = t.accounts;
  const { language, region, skill, skills = [], not = [], relaxed_seconds: relaxed } = requires;
  const levels = skills.map((need) => fill(words.atLevel, { skill: need.skill, level: String(need.level) }));
  const needs = [language, region, skill, ...levels].filter(Boolean).join(", ");
  return (
    <>
      {needs && (
        <Detail name={words.requires}>
          {needs}
          {relaxed && <span class="tag">{fill(words.relaxed, { time: span(relaxed * 1000) })}</span>}
        </Detail>
      )}
      {not.length > 0 && (
        <Detail name={words.not}>
          <bdi>{t.list(not.map(nameOf))}</bdi>
        </Detail>
      )}
    </>
  );
}

function Properties({ row }: { row: Conversation }) {
  const { id, inbox, team } = row;
  const words = t.details;
  const untag = (tag: string) => act("DELETE /v1/conversations/{id}/tags/{tag}", { path: { id, tag } });
  const prioritise = async (select: HTMLSelectElement) => {
    const body = { priority: Number(select.value) };
    if (!(await act("PUT /v1/conversations/{id}/priority", { path: { id }, body }))) select.value = String(row.priority);
  };
  return (
    <dl class="details">
      <Wait row={row} />
      {inbox && (
        <Detail name={t.lists.filter.inbox}>
          <a href={conversationsAt({ inbox })}>
            <bdi>{inboxName(inbox)}</bdi>
          </a>
          {row.direction === "outbound" && <span class="tag">{t.lists.directions.outbound}</span>}
        </Detail>
      )}
      {team && (
        <Detail name={t.lists.filter.team}>
          <a href={conversationsAt({ team })}>
            <bdi>{teamName(team)}</bdi>
          </a>
        </Detail>
      )}
      <Detail name={t.lists.filter.priority}>
        <select
          class="quiet"
          aria-label={t.lists.filter.priority}
          disabled={row.status === "closed" || !may("conversations.assign")}
          value={row.priority}
          onChange={(event) => prioritise(event.currentTarget)}
        >
          {priorities().map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      </Detail>
      <Detail name={words.tags}>
        <Chips values={row.tags} remove={may("conversations.tag") ? untag : undefined}>
          <AddValue name={words.addTag} add={(tag) => act("PUT /v1/conversations/{id}/tags/{tag}", { path: { id, tag } })} />
        </Chips>
      </Detail>
      <Requires requires={row.requires} />
      {Object.entries(row.attributes)
        .filter(([name]) => name !== "url")
        .map(([name, value]) => (
          <Detail key={name} name={name}>
            <bdi>{value}</bdi>
          </Detail>
        ))}
    </dl>
  );
}
