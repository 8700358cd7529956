import { useEffect, useState } from "preact/hooks";
import type { Preset, PresetParameter, Team } from "../../../client/rondo";
import { DurationField } from "../../components/DurationField";
import { focusBlocker } from "../../components/entry/blockers";
import { Select, SettingRow, Switch } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { runAction } from "../../data/actions";
import { api } from "../../data/api";
import { inboxes, selectableAgents } from "../../data/directory";
import { formatError } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { schedules } from "../rules/data";
import { resourceOptions } from "../rules/resourceOptions";

const presetName = ({ name }: Preset) => t.forms.presets[name]?.name ?? name;

/** Applies a preset, which reproduces another product's settings and rules, to a team and its inboxes. */
export function ApplyPreset({ team }: { team: Team }) {
  const [presets, setPresets] = useState<Preset[]>([]);
  const [name, setName] = useState("");
  useEffect(() => {
    api.call("GET /v1/presets", { query: { consistency: "stale" } }).then(
      ({ data }) => setPresets(data.items),
      () => {}, // without presets, the control is not needed
    );
  }, []);
  const preset = presets.find((preset) => preset.name === name);
  if (!presets.length) return null;
  return (
    <section>
      <SettingRow name={t.teams.applyPreset} hint={preset ? (t.forms.presets[preset.name]?.description ?? preset.title) : t.teams.likeHint}>
        <Select
          value={name}
          options={{ "": t.teams.presetNone, ...Object.fromEntries(presets.map((preset) => [preset.name, presetName(preset)])) }}
          onSelect={setName}
        />
      </SettingRow>
      {preset && <PresetForm key={name} preset={preset} team={team} onClose={() => setName("")} />}
    </section>
  );
}

interface PresetFormProps {
  preset: Preset;
  team: Team;
  onClose: () => void;
}

function PresetForm({ preset, team, onClose }: PresetFormProps) {
  const all = [...inboxes.value.values()].sort((a, b) => compareNames(a.name, b.name));
  const [selected, setSelected] = useState(() => new Set(all.filter((inbox) => inbox.assignment.team === team.id).map(({ id }) => id)));
  const [admin, setAdmin] = useState("");
  const [values, setValues] = useState<Record<string, string>>({});
  const [error, setError] = useState("");
  const people = Object.fromEntries(selectableAgents().map((agent) => [agent.id, agent.name]));
  const pick = (id: string, on: boolean) => setSelected(new Set(on ? [...selected, id] : [...selected].filter((item) => item !== id)));
  const save = async () => {
    if (focusBlocker(document.querySelector("main"))) return;
    const set = Object.entries(values).map(([parameter, value]) => `${parameter}=${value}`);
    const query = { team: team.id, inboxes: [...selected].join(","), set: set.join(","), ...(admin && { admin }) };
    setError("");
    try {
      const { data } = await api.call("GET /v1/presets/{name}", { path: { name: preset.name }, query });
      const done = await runAction(
        "POST /v1/changes",
        { body: { changes: data.changes } },
        { successMessage: interpolate(t.teams.presetApplied, { preset: presetName(preset) }) },
      );
      if (done) onClose();
    } catch (error) {
      setError(formatError(error));
    }
  };
  return (
    <>
      {all.map((inbox) => (
        <SettingRow key={inbox.id} name={interpolate(t.teams.presetInbox, { inbox: inbox.name })}>
          <Switch checked={selected.has(inbox.id)} onChange={(on) => pick(inbox.id, on)} />
        </SettingRow>
      ))}
      {preset.needs_admin && (
        <SettingRow name={t.teams.presetFallbackAgent}>
          <Select value={admin} options={{ "": t.rules.choose, ...people }} onSelect={setAdmin} />
        </SettingRow>
      )}
      {preset.parameters.map((parameter) => (
        <PresetParameterField
          key={parameter.name}
          parameter={parameter}
          value={values[parameter.name]}
          onChange={(value) => setValues({ ...values, [parameter.name]: value })}
        />
      ))}
      <p role="alert" class="late">
        {error}
      </p>
      <p class="row">
        <button type="button" class="button main" aria-disabled={preset.needs_admin && !admin} onClick={save}>
          {t.forms.applyPreset}
        </button>
        <button type="button" class="button plain" onClick={onClose}>
          {t.forms.cancel}
        </button>
      </p>
    </>
  );
}

interface PresetParameterProps {
  parameter: PresetParameter;
  /** The entered text, or undefined before any input. */
  value: string | undefined;
  onChange: (value: string) => void;
}

/** Returns the choices of a parameter that is not free text. */
function parameterOptions(name: string, value: string): Record<string, string> | undefined {
  const { strategy, assign_to } = t.teams.options;
  const templateOption = (template: string) => [template, t.rules.templates[template]?.title ?? template];
  if (name === "strategy") return { round_robin: strategy.round_robin, least_open: strategy.least_open };
  if (name === "assign_to") return { available: assign_to.available, anyone: assign_to.anyone };
  if (name === "assignment") return Object.fromEntries(["round-robin-online", "round-robin", "least-open"].map(templateOption));
  if (name === "agent" || name === "schedule") return resourceOptions(name, value, t.setup.off);
  if (name !== "hours") return undefined;
  return { ...t.forms.presetHours, ...Object.fromEntries([...schedules.value].map(([id, schedule]) => [id, schedule.name])) };
}

function PresetParameterField({ parameter, value = parameter.default, onChange }: PresetParameterProps) {
  const yes = parameter.default === "true" || parameter.default === "false";
  const name = t.forms.presetParameters[parameter.name] ?? parameter.name;
  const options = parameterOptions(parameter.name, value);
  return (
    <SettingRow name={name} hint={t.forms.presetHints[parameter.name]}>
      {options ? (
        <Select value={value} options={options} onSelect={onChange} />
      ) : /_(seconds|window)$/.test(parameter.name) ? (
        <DurationField
          name={name}
          placeholder={t.entry.durationExample}
          seconds={Number(value)}
          onChange={(seconds) => onChange(seconds ? String(seconds) : "")}
        />
      ) : yes ? (
        <Switch checked={value === "true"} onChange={(on) => onChange(String(on))} />
      ) : (
        <input type="text" value={value} onInput={(event) => onChange(event.currentTarget.value)} />
      )}
    </SettingRow>
  );
}
