import type { Connector } from "../../../client/rondo";
import { SettingRow, Switch } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { ElapsedTime } from "../../components/time";
import { runAction } from "../../data/actions";
import { t } from "../../texts";
import { Diagnostic } from "./Diagnostic";
import type { SetupProps } from "./form";
import { SecretField } from "./SecretField";

/** The providers that have a single webhook URL and can send to customers, with the secret that sending needs. */
const channels: Partial<Record<Connector["kind"], { secret?: string }>> = {
  whatsapp: { secret: "access_token" },
  twilio: {},
  telegram: { secret: "bot_token" },
};

export const hasSingleWebhook = (kind: Connector["kind"]) => kind in channels;

/** Passes deliveries on to the system that received them before. It precedes the setup steps, which cut that system off. */
export function RelaySettings({ connector, draft, reload, folded = false }: SetupProps & { folded?: boolean }) {
  const texts = t.sending.relay;
  if (!channels[connector.kind] && connector.kind !== "generic") return null;
  const on = connector.secrets_set.some((storedSecret) => storedSecret.name === "relay_url");
  const stop = async () => {
    await runAction(
      "PATCH /v1/connectors/{id}",
      { path: { id: connector.id }, body: { secrets: { relay_url: "" } } },
      { successMessage: texts.stopped },
    );
    reload();
  };
  return (
    <details class="part relay" open={on || (!folded && !connector.last_event_at && connector.kind !== "generic")}>
      <summary>{texts.title}</summary>
      <p>{on ? texts.on : texts.description}</p>
      <SecretField connector={connector} name="relay_url" draft={draft} />
      {on && (
        <button type="button" class="button" onClick={stop}>
          {texts.stop}
        </button>
      )}
    </details>
  );
}

/** Whether a channel sends the assignment message. */
export function AssignmentMessageSettings({ connector, draft }: Omit<SetupProps, "reload">) {
  const { form, set, fieldErrors } = draft;
  const texts = t.sending.replies;
  const channel = channels[connector.kind];
  if (!channel) return null;
  const on = form.settings.assignment_message === "on";
  return (
    <section class="part relay">
      <h2>{texts.title}</h2>
      <SettingRow name={texts.send} hint={texts.hints[connector.kind]} error={fieldErrors["/settings/assignment_message"]}>
        <Switch checked={on} onChange={(send) => set({ settings: { ...form.settings, assignment_message: send ? "on" : "" } })} />
      </SettingRow>
      {on && channel.secret && <SecretField connector={connector} name={channel.secret} draft={draft} />}
    </section>
  );
}

/** Shows why a connector's latest message was not sent. */
export function SendFailure({ connector: { send_failure: failure } }: { connector: Connector }) {
  if (!failure?.since) return null;
  return (
    <p class="refused small">
      <span class="late">
        <Interpolate text={t.sending.failing} values={{ time: <ElapsedTime at={failure.since} /> }} />
      </span>{" "}
      <span class="hint">
        <Diagnostic reason={failure.reason} detail={failure.detail} />
      </span>
    </p>
  );
}
