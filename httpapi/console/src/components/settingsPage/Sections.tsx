import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { isEqual } from "../../data/merge";
import { type PageLayout, type SectionLayout, type SettingOf, settingsOf } from "../../data/settingsLayout";
import { route } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { revealElement } from "../entry/blockers";
import { Icon } from "../Icon";

interface Shared {
  /** The control of each setting, or false while the setting has no effect. */
  controls: Record<string, ComponentChildren>;
  labels: Record<string, string>;
  /** The values of the form, with and without the unsaved edits. */
  values: object[];
  disabled: boolean;
  /** The setting whose control disables its own fields, because a reader needs its search. */
  searchable?: string;
}

interface Props<L extends PageLayout> extends Shared {
  layout: L;
  controls: Record<SettingOf<L> & string, ComponentChildren>;
  titles: Record<keyof L["sections"], string>;
  /** For each section, a sentence that states its values. */
  summaries: Record<keyof L["sections"], string>;
  /** The section that is open if the address names none. */
  opens?: keyof L["sections"] & string;
  fieldErrors: Record<string, string>;
}

/**
 * The settings of a team or an inbox, as sections that open in place. Invariant: after a rejected save, every validation
 * error is visible. Errors are found where they are rendered, so no list of fields can go out of date.
 */
export function Sections<L extends PageLayout>({ layout, titles, summaries, opens, fieldErrors, ...shared }: Props<L>) {
  const page = useRef<HTMLDivElement>(null);
  const requested = route.value[2];
  const formerTab = Object.hasOwn(layout.formerTabs, requested ?? "") ? layout.formerTabs[requested ?? ""] : undefined;
  const reveal = (selector: string) => {
    const found = [...(page.current?.querySelectorAll<HTMLElement>(selector) ?? [])];
    found.forEach(revealElement);
    return found[0];
  };
  useLayoutEffect(() => {
    const names = formerTab ?? [requested || opens || ""];
    const target = reveal(names.map((name) => `[data-name="${CSS.escape(name)}"]`).join());
    if (!requested || !target) return;
    target.scrollIntoView({ block: target.matches("details") ? "nearest" : "center" });
    target.querySelector<HTMLElement>("summary, input, select, textarea, button")?.focus({ preventScroll: true });
  }, [requested]);
  useLayoutEffect(() => reveal(".setting .late.hint")?.scrollIntoView({ block: "center" }), [JSON.stringify(fieldErrors)]);
  return (
    <div ref={page} class="sections">
      {Object.entries(layout.sections).map(([name, section]) => (
        <details key={name} data-name={name}>
          <summary>
            <h2>{titles[name]}</h2>
            <span class="soft">{summaries[name]}</span>
            <Icon name="down" />
          </summary>
          <SectionControls {...shared} section={section} requested={requested} isWholeRequested={formerTab?.includes(name) ?? false} />
        </details>
      ))}
    </div>
  );
}

interface SectionProps extends Shared {
  section: SectionLayout;
  requested: string | undefined;
  isWholeRequested: boolean;
}

function SectionControls({ section, controls, labels, values, disabled, searchable, requested, isWholeRequested }: SectionProps) {
  const [showsAll, setShowsAll] = useState(false);
  const fieldset = useRef<HTMLFieldSetElement>(null);
  // A setting stays once it has been shown, so that it does not vanish when the user sets it back to its default.
  const shown = useRef(new Set(section.main)).current;
  for (const [name, initial] of Object.entries(section.more)) {
    const differs = values.some((form) => !isEqual(Reflect.get(form, name) || null, initial || null));
    if (differs || showsAll || isWholeRequested || name === requested) shown.add(name);
  }
  const settings = settingsOf(section).filter((name) => controls[name] || name === requested);
  const folded = settings.filter((name) => !shown.has(name));
  const showAll = () => {
    setShowsAll(true);
    // The button is about to disappear, so the focus moves to the first setting that it reveals.
    requestAnimationFrame(() => fieldset.current?.querySelector<HTMLElement>(`[data-name="${folded[0]}"] :enabled`)?.focus());
  };
  return (
    <>
      <fieldset ref={fieldset}>
        {settings
          .filter((name) => shown.has(name))
          .map((name) => (
            <fieldset key={name} data-name={name} role="none" disabled={disabled && name !== searchable}>
              {controls[name] || <p class="setting soft">{interpolate(t.settingsPage.hidden, { setting: labels[name] ?? name })}</p>}
            </fieldset>
          ))}
      </fieldset>
      {folded.length > 0 && (
        <button type="button" class="link soft show-all" onClick={showAll}>
          {t.settingsPage.showAll(folded.length)}
        </button>
      )}
    </>
  );
}
