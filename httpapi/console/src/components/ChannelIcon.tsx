import type { Conversation } from "../../client/rondo";
import { channelName } from "../screens/inboxes/channelName";
import { t } from "../texts";
import { Icon, type IconName } from "./Icon";

const icons = new Map<string, IconName>([
  ["sms", "phone"],
  ["email", "mail"],
  ["whatsapp", "bubble"],
  ["telegram", "send"],
  ["form", "form"],
]);

/** Shows the channel through which a conversation arrived. */
export function ChannelIcon({ row: { channel = "", kind } }: { row: Conversation }) {
  const name = channelName(channel) || t.lists.kinds[kind];
  return (
    <span class="channel-icon" role="img" aria-label={name} title={name}>
      <Icon name={icons.get(channel) ?? (kind === "lead" ? "contact" : "chat")} />
    </span>
  );
}
