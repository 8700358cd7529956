import type { ComponentType } from "preact";
import { may, self } from "../data/api";
import { isAgent } from "../data/roles";
import type { IconName } from "../parts/Icon";

/** A screen is a folder in src/screens whose screen.tsx exports a Screen. */
export interface Screen {
  /** The first route segment: "now" for #/now. */
  at: string;
  title: () => string;
  /** The permission required to view the screen. See /manual/permissions. */
  right: string;
  /**
   * The navigation entry. If omitted, the screen is not in the navigation. Entries from order 100 are listed under
   * Settings, and are hidden from agents unless `forAgent` reports that the agent can change something there.
   */
  nav?: { icon: IconName; order: number; key: string; forAgent?: () => boolean };
  /** Set if the screen works without agents and teams, so it is shown even when they fail to load. */
  alone?: boolean;
  /** Set if the screen can be drawn while agents and teams are loading, so that its requests do not wait for them. */
  early?: boolean;
  /** `rest` holds the route segments after the first. */
  View: ComponentType<{ rest: string[] }>;
}

const found = import.meta.glob<{ screen: Screen }>("../screens/*/screen.tsx", { eager: true });

const screens = () => Object.values(found).map((module) => module.screen);

export const screenAt = (at: string) => screens().find((screen) => screen.at === at && may(screen.right));

/** The number of navigation items on a phone. The others are under "More". */
export const onPhones = 4;

export type Entry = Screen & Required<Pick<Screen, "nav">>;

export const isSetting = ({ nav }: Entry) => nav.order >= 100;

/** Without access control, everyone has every permission, so the lack of `reports.read` in the agent role is applied here. */
const usefulToAgent = (entry: Entry) =>
  isSetting(entry) ? entry.nav.forAgent?.() : entry.right !== "reports.read" || self.value?.controlled;

/** Returns the navigation entries that the user can use. */
export const navigation = (): Entry[] =>
  screens()
    .flatMap((screen) => (screen.nav && may(screen.right) ? [{ ...screen, nav: screen.nav }] : []))
    .filter((entry) => !isAgent() || usefulToAgent(entry))
    .sort((one, other) => one.nav.order - other.nav.order);

/** Returns the screen on which the user lands: the inbox for agents, and the overview for other roles. */
export const home = (): Screen | undefined => screenAt(isAgent() ? "inbox" : "now") ?? navigation()[0];
