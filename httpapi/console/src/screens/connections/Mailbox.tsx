import type { Connector } from "../../../client/rondo";
import { Say } from "../../parts/Say";
import { Named, Select } from "../../parts/settings";
import { Since } from "../../parts/time";
import { fill, t } from "../../texts";
import type { SetUpProps } from "./form";
import { Secret } from "./Secret";
import { SettingFields } from "./SettingFields";

/** The values that each way of signing in to an IMAP server needs, and the host that issues its tokens. */
export const signIns = {
  password: { settings: [], secrets: ["password"], host: "" },
  service_account: { settings: [], secrets: ["service_account"], host: "oauth2.googleapis.com" },
  refresh_token: { settings: ["client_id", "token_url"], secrets: ["client_secret", "refresh_token"], host: "oauth2.googleapis.com" },
};

type Settings = Connector["settings"];

const authOf = ({ auth }: Settings) => (auth === "service_account" || auth === "refresh_token" ? auth : "password");

export const hostOf = (url: string | undefined, usual: string) => url?.split("/")[2] || usual;

/** Returns the hosts that the nodes must be allowed to call. */
function hostsOf(kind: Connector["kind"], settings: Settings): string[] {
  if (kind !== "imap") return [hostOf(settings.token_url, "login.microsoftonline.com"), hostOf(settings.api, "graph.microsoft.com")];
  const server = settings.server || "imap.example.com";
  const { host } = signIns[authOf(settings)];
  const withPort = /:\d+$/.test(server) ? server : `${server}:${settings.tls ? 143 : 993}`;
  return host ? [withPort, hostOf(settings.token_url, host)] : [withPort];
}

/** The setup steps of a mailbox that Rondo polls. */
export function MailboxSteps(props: SetUpProps) {
  const { connector, draft, again } = props;
  const words = t.mailboxes;
  return (
    <>
      {connector.kind === "imap" ? (
        <ImapSteps {...props} />
      ) : (
        <>
          <li>
            <p>{words.register}</p>
            <SettingFields kind={connector.kind} names={["mailbox", "tenant", "client_id"]} draft={draft} />
          </li>
          <li>
            <Secret connector={connector} name="client_secret" again={again} />
          </li>
        </>
      )}
      <li>
        <p>{fill(words.allow, { hosts: hostsOf(connector.kind, draft.form.settings).join(", ") })}</p>
      </li>
      <li>
        <p>{words.options}</p>
        <SettingFields kind={connector.kind} names={["own", "folders", "sent_folder", "poll_seconds"]} draft={draft} />
      </li>
    </>
  );
}

function ImapSteps({ connector, draft, again }: SetUpProps) {
  const words = t.mailboxes;
  const { settings } = draft.form;
  const choose = (name: string) => (value: string) => draft.set({ settings: { ...settings, [name]: value } });
  const signIn = signIns[authOf(settings)];
  return (
    <>
      <li>
        <p>{words.server}</p>
        <SettingFields kind="imap" names={["server", "username"]} draft={draft} />
        <Named name={words.encryption}>
          <Select<string> value={settings.tls ?? ""} options={words.encryptions} choose={choose("tls")} />
        </Named>
      </li>
      <li>
        <Named name={words.signIn}>
          <Select value={authOf(settings)} options={words.signIns} choose={choose("auth")} />
        </Named>
        <SettingFields kind="imap" names={signIn.settings} draft={draft} />
        {signIn.secrets.map((name) => (
          <Secret key={name} connector={connector} name={name} again={again} />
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
export function Polling({ polling: { state, reason, detail, folders }, last, full }: PollingProps) {
  const words = t.mailboxes;
  if (state === "failing") {
    return (
      <p class="refused small">
        <span class="late">{words.reasons[reason ?? ""] ?? words.states.failing}</span>{" "}
        {full && reason !== "not_set_up" && <span class="hint">{fill(words.detail, { detail: detail ?? "" })}</span>}
      </p>
    );
  }
  return (
    <span class="soft">
      {words.states[state]} {full && state === "ok" && fill(words.folders, { folders: folders.join(", ") })}{" "}
      {last ? <Say text={words.last} parts={{ time: <Since at={last} /> }} /> : words.never}
    </span>
  );
}
