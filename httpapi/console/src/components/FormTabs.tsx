import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { route, routeUrl } from "../shell/route";
import { t } from "../texts";
import { scrollToSelectedTab } from "./scrollToSelectedTab";

export interface FormTab {
  /** The route segment after the resource's id. It is empty for the first tab. */
  id: keyof typeof t.forms.tabs;
  content: ComponentChildren;
  /** Set if the tab has no fields of the form. It is then rendered only while it is selected. */
  standalone?: boolean;
}

interface Props {
  tabs: Array<FormTab | false>;
  disabled: boolean;
  fieldErrors: Record<string, string>;
}

/**
 * Divides the form at #/screen/id into tabs. Invariant: after a rejected save, a validation error is visible, and
 * every tab that has one is marked. Errors are found where they are rendered, so no list of fields can go out of date.
 */
export function FormTabs({ tabs: all, disabled, fieldErrors }: Props) {
  const tabs = all.filter((tab) => tab !== false);
  const [screen = "", resource = "", requested] = route.value;
  const selected = tabs.find(({ id }) => id === requested)?.id ?? "";
  const tabUrl = (id: string) => routeUrl(screen, resource, ...(id ? [id] : []));
  const panels = useRef<HTMLDivElement>(null);
  const [invalid, setInvalid] = useState<string[]>([]);
  useLayoutEffect(() => {
    const found = [...(panels.current?.querySelectorAll<HTMLElement>("[data-tab]:has(.setting .late.hint)") ?? [])].map(
      (panel) => panel.dataset.tab ?? "",
    );
    setInvalid(found);
    if (found[0] !== undefined && !found.includes(selected)) location.replace(tabUrl(found[0]));
  }, [JSON.stringify(fieldErrors)]);
  return (
    <div ref={panels}>
      <nav class="tabs form-tabs" aria-label={t.forms.sections} ref={scrollToSelectedTab}>
        {tabs.map(({ id }) => (
          <a key={id} href={tabUrl(id)} aria-current={id === selected ? "page" : undefined}>
            {t.forms.tabs[id]}
            {invalid.includes(id) && <span class="small late"> {t.forms.hasError}</span>}
          </a>
        ))}
      </nav>
      {tabs.map(({ id, content, standalone }) =>
        standalone ? (
          id === selected && <div key={id}>{content}</div>
        ) : (
          <fieldset key={id} data-tab={id} hidden={id !== selected} disabled={disabled}>
            {content}
          </fieldset>
        ),
      )}
    </div>
  );
}
