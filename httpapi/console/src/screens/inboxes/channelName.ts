import { t } from "../../texts";

export const kindName = (kind: string | null) => (kind ? (t.inboxes.kinds[kind] ?? kind) : "");
