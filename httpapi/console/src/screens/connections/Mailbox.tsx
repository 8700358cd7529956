import type { Connector } from "../../../client/rondo";
import { InlineLabel, Select } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { ElapsedTime } from "../../components/time";
import { interpolate, t } from "../../texts";
import { TechnicalDetail } from "./Diagnostic";
import type { SetupProps } from "./form";
import { SecretField } from "./SecretField";
import { SettingFields } from "./SettingFields";

/** The values that each way of signing in to an IMAP server needs, and the host that issues its tokens. */
export const imapAuthMethods = {
  password: { settings: [], secrets: ["password"], host: "" },
  service_account: { settings: [], secrets: ["service_account"], host: "oauth2.googleapis.com" },
  refresh_token: { settings: ["client_id", "token_url"], secrets: ["client_secret", "refresh_token"], host: "oauth2.googleapis.com" },
};

type Settings = Connector["settings"];

export const authMethod = ({ auth }: Settings) => (auth === "service_account" || auth === "refresh_token" ? auth : "password");

export const parseHost = (url: string | undefined, defaults: string) => url?.split("/")[2] || defaults;

/** Returns the hosts that the nodes must be allowed to call. */
export function requiredHosts(kind: Connector["kind"], settings: Settings): string[] {
  if (kind !== "imap") return [parseHost(settings.token_url, "login.microsoftonline.com"), parseHost(settings.api, "graph.microsoft.com")];
  const server = settings.server || "imap.example.com";
  const { host } = imapAuthMethods[authMethod(settings)];
  const withPort = /:\d+$/.test(server) ? server : `${server}:${settings.tls ? 143 : 993}`;
  return host ? [withPort, parseHost(settings.token_url, host)] : [withPort];
}

/** The setup steps of a mailbox that Rondo polls. */
export function MailboxSteps(props: SetupProps) {
  const { connector, draft } = props;
  const texts = t.mailboxes;
  return (
    <>
      {connector.kind === "imap" ? (
        <ImapSteps {...props} />
      ) : (
        <>
          <li>
            <p>{texts.register}</p>
            <SettingFields kind={connector.kind} names={["mailbox", "tenant", "client_id"]} draft={draft} />
          </li>
          <li>
            <SecretField connector={connector} name="client_secret" draft={draft} />
          </li>
        </>
      )}
      <li>
        <p>{interpolate(texts.allow, { hosts: requiredHosts(connector.kind, draft.form.settings).join(", ") })}</p>
      </li>
      <li>
        <p>{texts.options}</p>
        <SettingFields kind={connector.kind} names={["own", "folders", "sent_folder", "poll_seconds"]} draft={draft} />
      </li>
    </>
  );
}

function ImapSteps({ connector, draft }: SetupProps) {
  const texts = t.mailboxes;
  const { settings } = draft.form;
  const select = (name: string) => (value: string) => draft.set({ settings: { ...settings, [name]: value } });
  const signIn = imapAuthMethods[authMethod(settings)];
  return (
    <>
      <li>
        <p>{texts.server}</p>
        <SettingFields kind="imap" names={["server", "username"]} draft={draft} />
        <InlineLabel name={texts.encryption}>
          <Select<string> value={settings.tls ?? ""} options={texts.encryptions} onSelect={select("tls")} />
        </InlineLabel>
      </li>
      <li>
        <InlineLabel name={texts.signIn}>
          <Select value={authMethod(settings)} options={texts.signIns} onSelect={select("auth")} />
        </InlineLabel>
        <SettingFields kind="imap" names={signIn.settings} draft={draft} />
        {signIn.secrets.map((name) => (
          <SecretField key={name} connector={connector} name={name} draft={draft} />
        ))}
      </li>
    </>
  );
}

interface PollingProps {
  polling: NonNullable<Connector["polling"]>;
  last: Connector["last_event_at"];
  /** Whether to include the folders and how to fix a failure. */
  full: boolean;
}

/** Shows whether a mailbox can be read. */
export function PollingStatus({ polling: { state, reason, detail, folders }, last, full }: PollingProps) {
  const texts = t.mailboxes;
  if (state === "failing") {
    return (
      <p class="refused small">
        <span class="late">{texts.reasons[reason ?? ""] ?? texts.states.failing}</span>{" "}
        {full && reason !== "not_set_up" && <TechnicalDetail detail={detail} />}
      </p>
    );
  }
  return (
    <span class="soft">
      {texts.states[state]} {full && state === "ok" && interpolate(texts.folders, { folders: folders.join(", ") })}{" "}
      {last ? <Interpolate text={texts.last} values={{ time: <ElapsedTime at={last} /> }} /> : texts.never}
    </span>
  );
}
