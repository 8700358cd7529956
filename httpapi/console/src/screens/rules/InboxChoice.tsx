import type { Template } from "../../../client/rondo";
import { Select } from "../../components/formControls";
import { interpolate, t } from "../../texts";
import { resourceOptions } from "./resourceOptions";
import { texts } from "./texts";

/** The value of a template's inbox parameter once the user has chosen all inboxes. It is not sent. */
export const allInboxes = "*";

const maxNamedInboxes = 5;

/** Names the inboxes that the rule would reach, unless the user has limited it. */
export function describeReach(value: string): string | undefined {
  const names = Object.values(resourceOptions("inbox", undefined));
  if ((value && value !== allInboxes) || !names.length) return undefined;
  const more = names.length > maxNamedInboxes ? [texts.moreInboxes(names.length - maxNamedInboxes)] : [];
  return interpolate(texts.allIncludes, { names: t.list([...names.slice(0, maxNamedInboxes), ...more]) });
}

interface Props {
  name: string;
  template: Template;
  /** Ids separated by commas, `allInboxes`, or "" until the user has chosen. */
  value: string;
  onChange: (value: string) => void;
}

/** Selects the inboxes of a template. Nothing is preselected among several, so that no inbox is included by oversight. */
export function InboxChoice({ name, template, value, onChange }: Props) {
  const [first = "", ...others] = value.split(",");
  const names = resourceOptions("inbox", undefined);
  const unused = Object.fromEntries(Object.entries(names).filter(([id]) => id !== first && !others.includes(id)));
  const replace = (at: number, id: string) => {
    const ids = [first, ...others].map((old, n) => (n === at ? id : old));
    onChange(id === allInboxes ? id : ids.filter(Boolean).join());
  };
  const isOnForms = template.parameters.some(({ kind }) => kind === "form"); // such a rule names one inbox
  const canAdd = first in names && !isOnForms && Object.keys(unused).length > 0;
  const withOwn = (id: string) => ({ ...(id in names && { [id]: names[id] ?? id }), ...unused });
  return (
    <span class="rule-pairs">
      <Select
        name={name}
        value={first}
        options={{ "": t.rules.choose, [allInboxes]: texts.allInboxes, ...withOwn(first) }}
        onSelect={(id) => replace(0, id)}
      />
      {others.map((id, n) => (
        <Select
          key={id}
          name={interpolate(texts.furtherInbox, { n: String(n + 2) })}
          value={id}
          options={{ "": texts.removeInbox, ...withOwn(id) }}
          onSelect={(next) => replace(n + 1, next)}
        />
      ))}
      {canAdd && (
        <Select name={texts.addInbox} value="" options={{ "": texts.addInbox, ...unused }} onSelect={(id) => onChange(`${value},${id}`)} />
      )}
    </span>
  );
}
