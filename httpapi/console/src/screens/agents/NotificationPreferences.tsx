import type { Agent, Notice } from "../../../client/rondo";
import { Switch } from "../../components/formControls";
import { runAction } from "../../data/actions";
import { api } from "../../data/api";
import { useLive } from "../../data/live";
import { t } from "../../texts";

type Kind = Notice["kind"];
type Channel = "list" | "slack" | "email";

/** Where an agent receives each kind of notification. */
export function NotificationPreferences({ agent }: { agent: Agent }) {
  const texts = t.sending.preferences;
  const path = { id: agent.id };
  const read = async (fresh = {}) => (await api.call("GET /v1/agents/{id}/preferences", { path }, fresh)).data;
  const { value } = useLive(`preferences/${agent.id}`, read, ["agent.preferences_changed", "connector.*"]);
  if (!value) return null;
  const external = (["slack", "email"] as const).filter((item) => value.connected.includes(item));
  const kinds = (Object.keys(texts.kinds) as Kind[]).filter((kind) => kind in value.notifications);
  const channels: Channel[] = ["list", ...external];
  const toggle = (kind: Kind, channel: Channel, on: boolean) => {
    // A PUT replaces all preferences, so each change waits for the previous one and starts from its result.
    saving = saving
      .then(() => read())
      .catch(() => value)
      .then(({ notifications: now }) => {
        const notifications = { ...now, [kind]: { ...now[kind], [channel]: on } };
        return runAction("PUT /v1/agents/{id}/preferences", { path, body: { notifications } }, { successMessage: texts.saved });
      });
  };
  return (
    <section class="part preferences">
      <h2>{texts.title}</h2>
      <p class="soft">
        {texts.description} {external.length ? !agent.email && texts.noAddress : texts.notConnected}
      </p>
      <table>
        <thead>
          <tr>
            <th scope="col">{texts.kind}</th>
            {channels.map((channel) => (
              <th key={channel} scope="col">
                {texts.channels[channel]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {kinds.map((kind) => (
            <tr key={kind}>
              <th scope="row">{texts.kinds[kind]}</th>
              {channels.map((channel) => (
                <td key={channel}>
                  <Switch
                    name={`${texts.kinds[kind]}: ${texts.channels[channel]}`}
                    checked={value.notifications[kind][channel]}
                    onChange={(on) => toggle(kind, channel, on)}
                  />
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

let saving: Promise<unknown> = Promise.resolve();
