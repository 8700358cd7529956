import { t } from "../../texts";

export const channelName = (kind: string | null) => (kind ? (t.inboxes.kinds[kind] ?? kind) : "");
