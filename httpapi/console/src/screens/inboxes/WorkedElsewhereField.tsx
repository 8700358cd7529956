import type { InboxAssignment } from "../../../client/rondo";
import { Select, SettingRow } from "../../components/formControls";
import { isUpgradedTo } from "../../data/api";
import { t } from "../../texts";

export type ReplySettings = Pick<InboxAssignment, "unanswered_waits" | "close_inactive_days">;

const choices = {
  here: { unanswered_waits: "alert", close_inactive_days: 0 },
  elsewhere: { unanswered_waits: "ignore", close_inactive_days: 7 },
} satisfies Record<string, ReplySettings>;

interface Props {
  value: ReplySettings | undefined;
  onSelect: (settings: ReplySettings) => void;
}

/** One question that sets whether an inbox expects replies, and whether it closes quiet conversations. */
export function WorkedElsewhereField({ value, onSelect }: Props) {
  if (!isUpgradedTo(14)) return null;
  return (
    <SettingRow name={t.elsewhere.question} hint={t.elsewhere.hint}>
      <Select
        value={value?.unanswered_waits === "ignore" ? "elsewhere" : "here"}
        options={t.elsewhere.options}
        onSelect={(choice) => onSelect(choices[choice])}
      />
    </SettingRow>
  );
}
