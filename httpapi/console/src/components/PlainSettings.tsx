import type { Draft } from "../data/draft";
import { type PlainSettingValues, plainSettings } from "../data/plainSettings";
import { t } from "../texts";
import { DurationField } from "./DurationField";
import { NumberField, SettingRow, Switch } from "./formControls";

/** Returns the control of each plain team setting. The form must include plainSettingsOf(team). */
export function plainSettingControls<F extends PlainSettingValues>(draft: Draft<F>) {
  const controls = plainSettings.map(([key, { type, maximum }]) => {
    const value = draft.form[key as keyof F];
    const set = (next: number | boolean) => draft.set({ [key]: next } as Partial<F>);
    const name = t.plainSettings[key]?.name ?? key;
    const control = (
      <SettingRow name={name} hint={t.plainSettings[key]?.hint} error={draft.fieldErrors[`/${key}`]}>
        {type === "boolean" ? (
          <Switch checked={Boolean(value)} onChange={set} />
        ) : key.endsWith("_seconds") ? (
          <DurationField name={name} seconds={Number(value ?? 0)} onChange={set} placeholder={t.setup.off} />
        ) : (
          <NumberField value={Number(value ?? 0)} onChange={(n) => set(n ?? 0)} max={maximum} />
        )}
      </SettingRow>
    );
    return [key, control] as const;
  });
  return Object.fromEntries(controls);
}
