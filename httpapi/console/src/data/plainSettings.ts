// The plain team settings, from routing.json, which scripts/generate derives from the OpenAPI document.
import type { Team } from "../../client/rondo";
import { settings } from "./routing.json";

export type PlainSettingValues = Required<Pick<Team, keyof typeof settings>>;

export const plainSettings = Object.entries<{ type: string; maximum: number; description: string }>(settings);

/** Picks a team's plain settings, for the form. */
export const plainSettingsOf = (team: Team) =>
  Object.fromEntries(Object.entries(team).filter(([name]) => name in settings)) as PlainSettingValues;

/** The English texts: max_wait_seconds is labelled "Max wait". */
export const plainSettingTexts: Record<string, { name: string; hint: string }> = Object.fromEntries(
  plainSettings.map(([key, { description }]) => {
    const words = key.replace(/_seconds$/, "").replaceAll("_", " ");
    return [key, { name: words.charAt(0).toUpperCase() + words.slice(1), hint: description }];
  }),
);
