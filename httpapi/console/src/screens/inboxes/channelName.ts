import { t } from "../../texts";

export function channelName(kind: string | null): string {
  if (kind === "form") return t.connect.providers.form.name;
  return kind ? (t.inboxes.kinds[kind] ?? kind) : "";
}
