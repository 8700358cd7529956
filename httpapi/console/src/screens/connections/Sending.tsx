import type { Connector } from "../../../client/rondo";
import { act } from "../../data/acts";
import { Say } from "../../parts/Say";
import { Setting, Switch } from "../../parts/settings";
import { Since } from "../../parts/time";
import { t } from "../../texts";
import { sentence } from "./Fares";
import type { SetUpProps } from "./form";
import { Secret } from "./Secret";

/** The providers that have a single webhook URL and can send to customers, with the secret that sending needs. */
const channels: Partial<Record<Connector["kind"], { secret?: string }>> = {
  whatsapp: { secret: "access_token" },
  twilio: {},
  telegram: { secret: "bot_token" },
};

/** Passes deliveries on to the system that received them before. It precedes the setup steps, which cut that system off. */
export function Relay({ connector, again }: Omit<SetUpProps, "draft">) {
  const words = t.sending.relay;
  if (!channels[connector.kind] && connector.kind !== "generic") return null;
  const on = connector.secrets_set.some((one) => one.name === "relay_url");
  const stop = async () => {
    await act("PATCH /v1/connectors/{id}", { path: { id: connector.id }, body: { secrets: { relay_url: "" } } }, { done: words.stopped });
    again();
  };
  return (
    <details class="part relay" open={on || (!connector.last_event_at && connector.kind !== "generic")}>
      <summary>{words.title}</summary>
      <p>{on ? words.on : words.about}</p>
      <Secret connector={connector} name="relay_url" again={again} />
      {on && (
        <button type="button" class="button" onClick={stop}>
          {words.stop}
        </button>
      )}
    </details>
  );
}

/** Whether a channel sends the assignment message. */
export function Replies({ connector, draft: { form, set, faults }, again }: SetUpProps) {
  const words = t.sending.replies;
  const channel = channels[connector.kind];
  if (!channel) return null;
  const on = form.settings.assignment_message === "on";
  return (
    <section class="part relay">
      <h2>{words.title}</h2>
      <Setting name={words.send} hint={words.hints[connector.kind]} fault={faults["/settings/assignment_message"]}>
        <Switch on={on} turn={(send) => set({ settings: { ...form.settings, assignment_message: send ? "on" : "" } })} />
      </Setting>
      {on && channel.secret && <Secret connector={connector} name={channel.secret} again={again} />}
    </section>
  );
}

/** Shows why a connector's latest message was not sent. */
export function SendFailure({ connector: { send_failure: failure } }: { connector: Connector }) {
  if (!failure?.since) return null;
  return (
    <p class="refused small">
      <span class="late">
        <Say text={t.sending.failing} parts={{ time: <Since at={failure.since} /> }} />
      </span>{" "}
      <span class="hint">{sentence(failure.detail)}</span>
    </p>
  );
}
