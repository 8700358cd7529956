import { inboxes, teams } from "../../data/directory";
import { listSettingLabels } from "../../data/settingsLayout";
import { t } from "../../texts";
import { route, routeUrl } from "../route";
import { findScreen } from "../screens";
import { type ResultGroup, scoreMatch } from "./results";

const max = 6;
const minLength = 3;

/** Finds a setting by its label, optionally with the name of its team or inbox. The settings of the open page come first. */
export function searchSettings(input: string): ResultGroup {
  const [currentScreen, currentId] = route.value;
  const words = input.split(/\s+/);
  const found = (["teams", "inboxes"] as const).flatMap((screen) => {
    const title = findScreen(screen)?.title();
    if (!title || input.length < minLength) return [];
    const rows = [...(screen === "teams" ? teams : inboxes).value.values()];
    const labels = listSettingLabels(screen).filter(([label]) => words.some((word) => scoreMatch(word, label) > 0));
    return labels.flatMap(([label, setting]) =>
      rows.map(({ id, name }) => ({
        fit: scoreMatch(input, label, name),
        isCurrent: screen === currentScreen && id === currentId,
        result: {
          id: `${screen}/${id}/${label}`,
          name: label,
          description: `${title} / ${name}`,
          icon: screen === "teams" ? ("team" as const) : ("door" as const),
          href: routeUrl(screen, id, setting),
        },
      })),
    );
  });
  const best = found.filter(({ fit }) => fit > 0).sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent) || b.fit - a.fit);
  return { name: t.settingsPage.settings, results: best.slice(0, max).map(({ result }) => result) };
}
