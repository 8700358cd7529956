import { me } from "../../data/api";
import { contactName, useContact } from "../../data/contacts";
import { conversationsAt, type Filter, type FilterName, filterNames, sameFilter } from "../../data/conversationFilter";
import { agents, inboxes, nameOf, teams } from "../../data/directory";
import { Facet, type Option, optionsOf } from "../../parts/Facet";
import { t } from "../../texts";
import { priorities } from "../story/priority";

const ages = ["5m", "15m", "1h", "4h", "1d", "7d"];

function ageLabel(age: string): string {
  const [, digits, unit] = /^(\d+)([smhd])$/.exec(age) ?? [];
  const n = Number(digits);
  return { s: t.span.seconds(n), m: t.span.minutes(n), h: t.span.hours(n, 0), d: t.span.days(n) }[unit ?? ""] ?? age;
}

const agentLabel = (id: string) => ({ me: t.lists.me, none: t.lists.nobody })[id] ?? nameOf(id);

const agentOptions = (...special: string[]): Option[] => [
  ...[...special, ...(me() ? ["me"] : [])].map((id): Option => [id, agentLabel(id)]),
  ...optionsOf(agents.value),
];

type Settings = Omit<Parameters<typeof Facet>[0], "name" | "value" | "set">;

const age: Settings = { options: () => ages.map((one) => [one, ageLabel(one)]), label: ageLabel, single: true };

const facets: Record<Exclude<FilterName, "contact">, Settings> = {
  status: { options: () => ["open", "pending", "snoozed", "closed"].map((one) => [one, t.status[one] ?? one]) },
  state: { options: () => Object.entries(t.lists.states) },
  team: { options: () => optionsOf(teams.value) },
  inbox: { options: () => optionsOf(inboxes.value) },
  assignee: { options: () => agentOptions("none"), label: agentLabel },
  follower: { options: () => agentOptions(), label: agentLabel },
  direction: { options: () => Object.entries(t.lists.directions), single: true },
  tag: { options: () => [], free: true },
  priority: { options: priorities },
  older_than: age,
  sla: { options: () => Object.entries(t.lists.sla) },
  owner: { options: () => agentOptions("none"), label: agentLabel },
  source: { options: () => Object.entries(t.inboxes.kinds) },
  kind: { options: () => Object.entries(t.lists.kinds), single: true },
  unread: { options: () => Object.entries(t.lists.unread), single: true },
  opened_after: age,
  replied: { options: () => Object.entries(t.lists.replied), single: true },
  returned_after: age,
};

/** Filters that come from links and saved views. They are shown only while they are set. */
const rare: FilterName[] = ["state", "owner", "source", "kind", "unread", "opened_after", "replied", "returned_after"];

export function Filters({ filter, set }: { filter: Filter; set: (change: Filter) => void }) {
  const shown = { ...filter, status: filter.status === "all" ? undefined : filter.status };
  const setter = (name: FilterName) => (value: string | undefined) => set({ [name]: value ?? (name === "status" ? "all" : undefined) });
  return (
    <fieldset class="list-filters" aria-label={t.lists.filters}>
      {filterNames.map((name) =>
        name === "contact"
          ? filter.contact && <ContactFacet key={name} id={filter.contact} set={setter(name)} />
          : (filter[name] || !rare.includes(name)) && (
              <Facet key={name} name={t.lists.filter[name]} value={shown[name]} set={setter(name)} {...facets[name]} />
            ),
      )}
      <span class="sort-menu">
        <Facet
          name={t.contacts.sort}
          value={filter.sort}
          set={(sort) => set({ sort })}
          options={() => Object.entries(t.lists.sorts)}
          single
        />
      </span>
      {!sameFilter(filter, { status: "open" }) && (
        <a class="link soft" href={conversationsAt({ sort: filter.sort === "queue" ? undefined : filter.sort })}>
          {t.lists.reset}
        </a>
      )}
    </fieldset>
  );
}

function ContactFacet({ id, set }: { id: string; set: (value: string | undefined) => void }) {
  const contact = useContact(id).value;
  return <Facet name={t.lists.filter.contact} value={id} set={set} options={() => (contact ? [[id, contactName(contact)]] : [])} />;
}
