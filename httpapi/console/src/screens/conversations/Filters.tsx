import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { FilterMenu, type Option, toSortedOptions } from "../../components/FilterMenu";
import { currentAgentId, isUpgradedTo } from "../../data/api";
import { contactName, useContact } from "../../data/contacts";
import { type ConversationFilter, conversationsUrl, type FilterName, filterNames } from "../../data/conversationFilter";
import { agentName, agents, inboxes, teams } from "../../data/directory";
import { t } from "../../texts";
import { allLevels, namedLevelOf, priorityOptions } from "../timeline/priority";
import { isBuiltInTab } from "./Tabs";

const ages = ["5m", "15m", "1h", "4h", "1d", "7d"];

function ageLabel(age: string): string {
  const [, digits, unit] = /^(\d+)([smhd])$/.exec(age) ?? [];
  const n = Number(digits);
  return { s: t.span.seconds(n), m: t.span.minutes(n), h: t.span.hours(n, 0), d: t.span.days(n) }[unit ?? ""] ?? age;
}

const agentLabel = (id: string) => ({ me: t.lists.me, none: t.lists.nobody })[id] ?? agentName(id);

const agentOptions = (...special: string[]): Option[] => [
  ...[...special, ...(currentAgentId() ? ["me"] : [])].map((id): Option => [id, agentLabel(id)]),
  ...toSortedOptions(agents.value),
];

// A priority's name covers up to three levels, and the filter matches all of them.
const toNamedLevels = (levels: string | undefined) => levels && [...new Set(levels.split(",").map(Number).map(namedLevelOf))].join();
const toAllLevels = (named: string | undefined) =>
  named && allLevels.filter((level) => named.split(",").includes(String(namedLevelOf(level)))).join();

type FacetConfig = Omit<Parameters<typeof FilterMenu>[0], "name" | "value" | "onChange">;

const age: FacetConfig = { options: () => ages.map((age) => [age, ageLabel(age)]), label: ageLabel, single: true };

const facets: Record<Exclude<FilterName, "contact">, FacetConfig> = {
  status: { options: () => ["open", "pending", "snoozed", "closed"].map((item) => [item, t.status[item] ?? item]) },
  state: { options: () => Object.entries(t.lists.states) },
  team: { options: () => toSortedOptions(teams.value) },
  inbox: { options: () => toSortedOptions(inboxes.value) },
  assignee: { options: () => agentOptions("none"), label: agentLabel },
  follower: { options: () => agentOptions(), label: agentLabel },
  direction: { options: () => Object.entries(t.lists.directions), single: true },
  tag: { options: () => [], allowsFreeText: true },
  priority: { options: priorityOptions },
  older_than: age,
  sla: { options: () => Object.entries(t.lists.sla) },
  waiting: { options: () => Object.entries(t.problems.reasons) },
  owner: { options: () => agentOptions("none"), label: agentLabel },
  source: { options: () => Object.entries(t.inboxes.kinds) },
  kind: { options: () => Object.entries(t.lists.kinds), single: true },
  unread: { options: () => Object.entries(t.lists.unread), single: true },
  unseen: { options: () => Object.entries(t.lists.unseen), single: true },
  opened_after: age,
  replied: { options: () => Object.entries(t.lists.replied), single: true },
  returned_after: age,
  unmatched: { options: () => Object.entries(t.lists.unmatched), single: true },
  junk: { options: () => Object.entries(t.lists.junk), single: true },
};

/** Filters that come from links and saved views. They are shown only while they are set, unless the selected tab implies them. */
const hiddenFilters: FilterName[] = ["state", "owner", "source", "kind", "unread", "opened_after", "returned_after", "unmatched"];

/** Filters that are shown while they are set, or after a click on More filters, so that the others fit in one row. */
const secondaryFilters: FilterName[] = ["follower", "direction", "tag", "older_than", "sla", "waiting", "unseen", "replied", "junk"];

interface Props {
  filter: ConversationFilter;
  onChange: (change: ConversationFilter) => void;
  /** Shown before the filters. */
  children: ComponentChildren;
}

export function Filters({ filter, onChange, children }: Props) {
  const [expanded, setExpanded] = useState(false);
  const onTab = isBuiltInTab(filter);
  const isShown = (name: FilterName) =>
    hiddenFilters.includes(name) || (name === "unseen" && !isUpgradedTo(12))
      ? filter[name] && (expanded || !onTab)
      : filter[name] || expanded || !secondaryFilters.includes(name);
  const shown = { ...filter, status: filter.status === "all" ? undefined : filter.status, priority: toNamedLevels(filter.priority) };
  const setter = (name: FilterName) => (value: string | undefined) =>
    onChange({
      ...(name === "junk" && value === "true" && { status: "closed" }), // all junk is closed
      [name]: name === "priority" ? toAllLevels(value) : (value ?? (name === "status" ? "all" : undefined)),
    });
  return (
    <fieldset class="list-filters" aria-label={t.lists.filters}>
      {children}
      {filterNames.map((name) =>
        name === "contact"
          ? filter.contact && <ContactFacet key={name} id={filter.contact} onChange={setter(name)} />
          : isShown(name) && (
              <FilterMenu key={name} name={t.lists.filter[name]} value={shown[name]} onChange={setter(name)} {...facets[name]} />
            ),
      )}
      <span class="sort-menu">
        <FilterMenu
          name={t.contacts.sort}
          value={filter.sort}
          onChange={(sort) => onChange({ sort })}
          options={() => Object.entries(t.lists.sorts)}
          single
        />
      </span>
      <button type="button" class="link soft" aria-expanded={expanded} onClick={() => setExpanded(!expanded)}>
        {expanded ? t.workspace.fewerFilters : t.workspace.moreFilters}
      </button>
      {!onTab && (
        <a class="link soft" href={conversationsUrl({ sort: filter.sort === "queue" ? undefined : filter.sort })}>
          {t.lists.reset}
        </a>
      )}
    </fieldset>
  );
}

function ContactFacet({ id, onChange }: { id: string; onChange: (value: string | undefined) => void }) {
  const contact = useContact(id).value;
  return (
    <FilterMenu
      name={t.lists.filter.contact}
      value={id}
      onChange={onChange}
      options={() => (contact ? [[id, contactName(contact)]] : [])}
    />
  );
}
