import { t } from "../texts";
import { plainSettings } from "./plainSettings";
import { canAdminister } from "./roles";

// Where each setting of a team and an inbox is shown. The pages and the search both read these tables.
// The address #/teams/ID/NAME opens the section or the setting with that name.

export interface SectionLayout {
  /** The settings that an open section always shows. */
  main: readonly string[];
  /** The other settings, with their defaults. They are shown if they differ from it, or on request. */
  more: Record<string, unknown>;
}

export interface PageLayout {
  sections: Record<string, SectionLayout>;
  /** The sections that replace each tab of earlier releases, so that links to the tabs keep working. */
  formerTabs: Record<string, readonly string[]>;
}

export type SettingOf<L extends PageLayout> = {
  [S in keyof L["sections"]]: L["sections"][S]["main"][number] | keyof L["sections"][S]["more"];
}[keyof L["sections"]];

export const teamLayout = {
  sections: {
    members: { main: ["members"], more: { supervisors: [], self_join: false, show_turns: true } },
    assignment: {
      main: ["strategy", "least_open_by", "period", "assign_to", "fallback", "offer_seconds"],
      more: {
        pause_after_missed: 0,
        offer_pause_seconds: 60,
        count_manual: true,
        count_owned: true,
        max_catch_up: 5,
        when_away: "keep",
        on_return: "wait_turn",
        dwell_seconds: 0,
        ...Object.fromEntries(plainSettings.map(([key]) => [key, null])),
        per: "team",
        auto_assign: true,
        exclude_tags: [],
        unassign_on_close: false,
        assignment_message: null,
      },
    },
    workload: {
      main: ["open", "rate", "time_zone", "wrap_up_seconds"],
      more: { respect_capacity: true, drain_burst: 3, drain_interval_seconds: 60 },
    },
    target: { main: ["service_level", "escalations", "alert_after_seconds"], more: { held_alert_seconds: 1800 } },
  },
  formerTabs: { limits: ["workload"], "service-level": ["target"], advanced: ["assignment", "members"] },
} as const satisfies PageLayout;

export const inboxLayout = {
  sections: {
    connection: { main: ["kind", "address", "previews"], more: { reply_url: null, phone_region: null } },
    answers: {
      main: ["mode", "hours", "outside_hours"],
      more: {
        assign_unknown: true,
        forms: "assign",
        allow_unassigned_forms: false,
        form_owners: "use",
        bot: null,
        hand_off_unanswered: true,
        open: null,
        unclaimed_waits: "alert",
        excluded_waits: "alert",
      },
    },
    returning: {
      main: ["when_owner_absent", "last_assignee", "set_owner"],
      more: { same_company: null, known_without_owner: "rotation", reply_goes_to: "writer" },
    },
    replies: {
      main: ["worked_elsewhere", "service_level", "reopen_within_seconds"],
      more: { close_inactive_days: 0, unanswered_waits: "alert", answering_takes: true },
    },
    access: { main: ["access", "reassign"], more: {} },
  },
  formerTabs: {
    routing: ["answers", "returning", "access"],
    "service-level": ["replies"],
    advanced: ["connection", "answers", "returning", "replies", "access"],
  },
} as const satisfies PageLayout;

export const settingsOf = ({ main, more }: SectionLayout) => [...main, ...Object.keys(more)];

/** The labels of a team's settings, by form field. */
export function teamLabels() {
  const other = t.effects.settings;
  return {
    ...t.teams.fields,
    ...t.quotas.fields,
    ...t.settingsPage.team.fields,
    ...Object.fromEntries(Object.entries(t.plainSettings).map(([key, { name }]) => [key, name])),
    dwell_seconds: other.dwell_seconds,
    exclude_tags: other["rotation.exclude_tags"],
    drain_burst: other["rotation.drain_burst"],
    drain_interval_seconds: other["rotation.drain_interval_seconds"],
    offer_pause_seconds: other["rotation.offer_pause_seconds"],
    individual_capacities: other["capacity.agents"],
  };
}

/** The labels of an inbox's settings, by form field. */
export const inboxLabels = () => ({
  ...t.inboxes.fields,
  ...t.requests.fields,
  excluded: t.settingsPage.inbox.excluded,
  same_company: t.accounts.sameCompany,
  worked_elsewhere: t.elsewhere.question,
  individual_capacities: t.effects.settings["capacity.agents"],
});

/** Lists every label on a page, with the name that leads to it. A label inside another setting's control leads to that setting. */
export function listSettingLabels(screen: "teams" | "inboxes"): Array<[label: string, name: string]> {
  const { team, inbox, shares, aliases } = t.settingsPage;
  const targets = [aliases.service_level, t.sla.share, t.sla.within, t.sla.next, t.sla.hours, t.sla.byPriority];
  const parts: Record<string, string[]> =
    screen === "teams"
      ? {
          members: [t.teams.fields.order, t.effects.settings["members.weight"], shares.title, shares.half, shares.double],
          assign_to: [aliases.assign_to],
          rate: [t.quotas.limit, t.quotas.per, t.quotas.windowLength, t.quotas.individual],
          service_level: targets,
          calendar: [t.leave.title],
          turns: [t.quotas.adjust.title],
          presets: canAdminister() ? [t.teams.applyPreset] : [],
        }
      : {
          mode: [t.inboxes.fields.team, t.inboxes.fields.agent, t.inboxes.fields.members],
          returning: [aliases.returning],
          close_inactive_days: [aliases.close_inactive_days],
          same_company: [t.accounts.except],
          service_level: targets,
        };
  const layout: PageLayout = screen === "teams" ? teamLayout : inboxLayout;
  const labels: Record<string, string> = screen === "teams" ? teamLabels() : inboxLabels();
  const found = [
    ...Object.values(layout.sections).flatMap((section) => settingsOf(section).map((name) => [labels[name] ?? name, name] as const)),
    ...Object.entries(screen === "teams" ? team.sections : inbox.sections).map(([name, title]) => [title, name] as const),
    ...Object.entries(parts).flatMap(([name, inner]) => inner.map((label) => [label, name] as const)),
  ];
  return [...new Map(found)];
}
