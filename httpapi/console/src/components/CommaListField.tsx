import { ListField } from "./entry/ListField";

/** A list of ids, such as skills, tags or domains. */
export function CommaListField(props: { values: string[]; onChange: (words: string[]) => void; name?: string }) {
  return <ListField kind="ids" {...props} />;
}

/** Returns the first validation error of a list or of one of its items. */
export const findListError = (fieldErrors: Record<string, string>, pointer: string) =>
  Object.entries(fieldErrors).find(([at]) => at === pointer || at.startsWith(`${pointer}/`))?.[1];
