import type { Draft } from "../data/draft";
import { type PlainSettingValues, plainSettings } from "../data/plainSettings";
import { t } from "../texts";
import { DurationField } from "./DurationField";
import { NumberField, SettingRow, Switch } from "./formControls";

/** The labels by field, for the form's SaveBar. */
export function plainSettingNames() {
  const names = Object.entries(t.plainSettings).map(([key, { name }]) => [key, name]);
  return Object.fromEntries(names) as Record<keyof PlainSettingValues, string>;
}

/** A control for each plain team setting. The form must include plainSettingsOf(team). */
export function PlainSettings<F extends PlainSettingValues>({ draft }: { draft: Draft<F> }) {
  return (
    <>
      {plainSettings.map(([key, { type, maximum }]) => {
        const value = draft.form[key as keyof F];
        const set = (next: number | boolean) => draft.set({ [key]: next } as Partial<F>);
        const name = t.plainSettings[key]?.name ?? key;
        return (
          <SettingRow key={key} name={name} hint={t.plainSettings[key]?.hint} error={draft.fieldErrors[`/${key}`]}>
            {type === "boolean" ? (
              <Switch checked={Boolean(value)} onChange={set} />
            ) : key.endsWith("_seconds") ? (
              <DurationField name={name} seconds={Number(value ?? 0)} onChange={set} placeholder={t.setup.off} />
            ) : (
              <NumberField value={Number(value ?? 0)} onChange={(n) => set(n ?? 0)} max={maximum} />
            )}
          </SettingRow>
        );
      })}
    </>
  );
}
