import { signal } from "@preact/signals";
import type { IconName } from "../../components/Icon";
import { api } from "../../data/api";
import { agents, inboxes, teams } from "../../data/directory";
import { t } from "../../texts";
import { routeUrl } from "../route";
import { findScreen, navigationEntries } from "../screens";
import { bestMatches, type ResultGroup } from "./results";

interface Resource {
  id: string;
  name: string;
}

// Schedules and rules are not in the directory, so they are loaded when the search opens.
const loadedResources = signal<Record<"schedules" | "rules", Resource[]>>({ schedules: [], rules: [] });

export async function loadResources(): Promise<void> {
  const query = { consistency: "stale" } as const;
  const [schedules, rules] = await Promise.all([
    findScreen("schedules") ? api.all("GET /v1/schedules", { query }) : { items: [] },
    findScreen("rules") ? api.all("GET /v1/rules", { query }) : { items: [] },
  ]);
  loadedResources.value = { schedules: schedules.items, rules: rules.items };
}

/** Searchable resources, by the route of their screen. */
const kinds: Array<{ screen: string; icon: IconName; all: () => Resource[] }> = [
  { screen: "people", icon: "people", all: () => [...agents.value.values()] },
  { screen: "teams", icon: "team", all: () => [...teams.value.values()] },
  { screen: "inboxes", icon: "door", all: () => [...inboxes.value.values()] },
  { screen: "schedules", icon: "week", all: () => loadedResources.value.schedules },
  { screen: "rules", icon: "go", all: () => loadedResources.value.rules },
];

const max = 6;

/** Returns the resources whose name or id matches, limited to screens that the user may view. */
export const searchResources = (input: string): ResultGroup[] =>
  kinds.flatMap(({ screen, icon, all }) => {
    const target = findScreen(screen);
    if (!target || !input) return [];
    const found = bestMatches(all(), input, ({ name, id }) => [name, id], max);
    return [
      { name: target.title(), results: found.map(({ id, name }) => ({ id: `${screen}/${id}`, name, icon, href: routeUrl(screen, id) })) },
    ];
  });

export function searchScreens(input: string): ResultGroup {
  const all = navigationEntries();
  const found = input
    ? bestMatches(all, input, (screen) => [screen.title(), screen.route, t.search.keywords[screen.route] ?? ""], max)
    : all;
  return {
    name: t.search.screens,
    results: found.map((navEntry) => ({
      id: navEntry.route,
      name: navEntry.title(),
      icon: navEntry.nav.icon,
      href: routeUrl(navEntry.route),
    })),
  };
}
