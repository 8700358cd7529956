import { useState } from "preact/hooks";
import type { Agent } from "../../../client/rondo";
import { act } from "../../data/acts";
import { api, may, me, self } from "../../data/api";
import { change } from "../../data/change";
import { now } from "../../data/clock";
import { loadAt } from "../../data/conversationFilter";
import { teamName } from "../../data/directory";
import { useDraft, wordsOf } from "../../data/draft";
import { administers, supervises } from "../../data/roles";
import { site } from "../../data/site";
import { setPresence } from "../../parts/Away";
import { Status } from "../../parts/Face";
import { SaveBar } from "../../parts/SaveBar";
import { Named, NumberField, Select, Setting, Switch } from "../../parts/settings";
import { Title } from "../../parts/Title";
import { faultIn, WordsField } from "../../parts/WordsField";
import { at } from "../../shell/route";
import { screenAt } from "../../shell/screens";
import { fill, t } from "../../texts";
import { languageName, Presence } from "./agentLabels";
import { HandOver } from "./HandOver";
import { DeleteAgent, Ownership, useHoldings } from "./Holdings";
import { NotificationPreferences } from "./NotificationPreferences";

function formOf({ name, email, role, onboarded, suspended, languages, skills, skill_levels, regions, limits }: Agent) {
  return { name, email, role, onboarded, suspended, languages, skills, skill_levels, regions, open: limits.open };
}

type PersonForm = ReturnType<typeof formOf>;

/** An agent's status and settings. */
export function Person({ agent }: { agent: Agent }) {
  const path = { id: agent.id };
  const draft = useDraft({
    subject: `agents/${agent.id}`,
    row: agent,
    formOf,
    read: async () => (await api.call("GET /v1/agents/{id}", { path })).data,
    change: (form, changed) => {
      const own = changed.filter((key) => key !== "open").map((key) => [key, form[key]]);
      // A merge patch keeps the levels that it does not name, so those of removed skills are cleared.
      const levels = Object.keys({ ...agent.skill_levels, ...form.skill_levels }).map((skill) => [
        skill,
        form.skills.includes(skill) ? form.skill_levels[skill] : null,
      ]);
      const relevels = levels.length > 0 && changed.some((key) => key === "skills" || key === "skill_levels");
      const body = {
        ...Object.fromEntries(own),
        ...(relevels && { skill_levels: Object.fromEntries(levels) }),
        ...(changed.includes("open") && { limits: { open: form.open } }),
      };
      return change("PATCH /v1/agents/{id}", { path, body });
    },
  });
  return (
    <>
      <header class="head">
        <Title up={["people", t.people.title]} name={draft.form.name} set={administers() ? (name) => draft.set({ name }) : undefined} />
        {!administers() && <p class="soft">{t.people.readOnly}</p>}
      </header>
      <div class="form">
        <div>
          {(supervises() || agent.id === me()) && <Statuses agent={agent} />}
          <fieldset disabled={!administers()}>
            <Fields form={draft.form} set={draft.set} faults={draft.faults} />
            {administers() && <Ends agent={agent} />}
            <SaveBar draft={draft} names={{ ...t.people.fields, skill_levels: t.accounts.levels }} words={inWords} />
          </fieldset>
          {(supervises() || agent.id === me()) && <NotificationPreferences agent={agent} />}
        </div>
        <About agent={agent} />
      </div>
    </>
  );
}

function inWords(field: keyof PersonForm, value: unknown): string {
  if (field === "role") return t.people.roles[String(value)] ?? String(value);
  if (field === "skill_levels")
    return Object.entries(value as object)
      .map((pair) => pair.join(" "))
      .join(", ");
  if (typeof value === "boolean") return value ? t.setup.on : t.setup.off;
  return Array.isArray(value) ? value.join(", ") : String(value ?? "–");
}

const minute = 60_000;

/** Sets the agent's status immediately, optionally for a limited time. */
function Statuses({ agent }: { agent: Agent }) {
  const [minutes, setMinutes] = useState("0");
  const become = (status: Agent["presence"]["status"]) => {
    const until = status !== "available" && minutes !== "0" ? new Date(now() + Number(minutes) * minute).toISOString() : null;
    void setPresence(agent, status, { until });
  };
  return (
    <section class="row wrap statuses" aria-label={t.people.status}>
      {(["available", "in_break", "away", "unavailable"] as const).map((status) => (
        <button key={status} type="button" class="button" aria-pressed={agent.presence.status === status} onClick={() => become(status)}>
          <Status of={status} />
          {t.status[status]}
        </button>
      ))}
      <Named name={t.people.until}>
        <Select
          value={minutes}
          options={{ 0: t.people.open_end, 15: t.span.minutes(15), 60: t.span.hours(1, 0), 240: t.span.hours(4, 0), 1440: t.span.days(1) }}
          choose={(value) => setMinutes(String(value))}
        />
      </Named>
    </section>
  );
}

interface FieldsProps {
  form: PersonForm;
  set: (change: Partial<PersonForm>) => void;
  faults: Record<string, string>;
}

function Fields({ form, set, faults }: FieldsProps) {
  const { fields, hints, roles } = t.people;
  // Only these three roles can be assigned. An agent who has another role still shows it.
  const shown = Object.fromEntries(["agent", "supervisor", "admin", form.role].map((role) => [role, roles[role] ?? role])) as Record<
    Agent["role"],
    string
  >;
  return (
    <section>
      <Setting name={fields.email} fault={faults["/email"]}>
        <input type="email" value={form.email ?? ""} onInput={(event) => set({ email: event.currentTarget.value || null })} />
      </Setting>
      <Setting name={fields.role} hint={hints.role} fault={faults["/role"]}>
        <Select value={form.role} options={shown} choose={(role) => set({ role })} />
      </Setting>
      <Setting name={fields.onboarded} hint={hints.onboarded}>
        <Switch on={form.onboarded} turn={(onboarded) => set({ onboarded })} />
      </Setting>
      <Setting name={fields.suspended} hint={hints.suspended}>
        <Switch on={form.suspended} turn={(suspended) => set({ suspended })} />
      </Setting>
      <Setting name={fields.open} fault={faults["/limits/open"]}>
        <NumberField value={form.open} set={(open) => set({ open })} least={1} empty={t.setup.noLimit} />
      </Setting>
      {(["languages", "skills", "regions"] as const).map((key) => (
        <Setting
          key={key}
          name={fields[key]}
          hint={(key === "languages" && form.languages.map(languageName).join(", ")) || hints[key]}
          fault={faultIn(faults, `/${key}`)}
        >
          <WordsField words={form[key]} set={(words) => set({ [key]: words })} />
        </Setting>
      ))}
      {form.skills.map((skill) => (
        <Setting key={skill} name={fill(t.accounts.levelOf, { skill })} fault={faults[`/skill_levels/${skill}`]}>
          <NumberField
            value={form.skill_levels[skill] ?? 1}
            set={(level) => set({ skill_levels: { ...form.skill_levels, [skill]: level ?? 1 } })}
            least={1}
            most={10}
          />
        </Setting>
      ))}
    </section>
  );
}

/** Account actions: invite, sign out and delete. */
function Ends({ agent }: { agent: Agent }) {
  const [link, setLink] = useState("");
  const holdings = useHoldings(agent.id);
  const path = { id: agent.id };
  const invite = async () => {
    try {
      const answer = await api.call("POST /v1/agents/{id}/invite", { path: { id: agent.id }, body: {} });
      setLink(answer.data.path ? site + answer.data.path : "");
    } catch (error) {
      setLink(wordsOf(error));
    }
  };
  const signOut = () => act("DELETE /v1/agents/{id}/sessions", { path }, { done: fill(t.people.signedOut, { agent: agent.name }) });
  return (
    <>
      {holdings && <Ownership holdings={holdings} />}
      <section class="part">
        <p class="row wrap">
          <button type="button" class="button" onClick={invite}>
            {t.people.invite}
          </button>
          {self.value?.controlled && may("sessions.end") && (
            <button type="button" class="button" onClick={signOut}>
              {t.people.signOut}
            </button>
          )}
          <DeleteAgent agent={agent} holdings={holdings} />
        </p>
        <p class="link-made" role="status">
          {link && (
            <>
              {fill(t.people.linkIs, { id: agent.id })} <code>{link}</code>
            </>
          )}
        </p>
      </section>
    </>
  );
}

function About({ agent }: { agent: Agent }) {
  return (
    <aside class="side">
      <p>
        <Presence agent={agent} />
      </p>
      <p>
        <a class="link" href={loadAt(agent.id)}>
          {t.people.has(agent.open)}
        </a>
      </p>
      {agent.open > 0 && <HandOver agent={agent} />}
      <p class="soft">
        {agent.teams.map((team, k) => (
          <span key={team}>
            {k > 0 && ", "}
            <a class="link" href={at("teams", team)}>
              {teamName(team)}
            </a>
          </span>
        ))}
        {!agent.teams.length && t.people.noTeam}
      </p>
      <p class="soft">
        {t.people.id} <code>{agent.id}</code>
      </p>
      {screenAt("person") && (
        <p>
          <a class="link" href={at("person", agent.id)}>
            {t.people.day}
          </a>
        </p>
      )}
    </aside>
  );
}
