import { useState } from "preact/hooks";
import type { Connector } from "../../../client/rondo";
import { api, me } from "../../data/api";
import { agents } from "../../data/directory";
import { wordsOf } from "../../data/draft";
import { byName } from "../../parts/People";
import { Named, Select, Setting } from "../../parts/settings";
import { fill, languages, t } from "../../texts";
import { sentence } from "./Fares";
import type { SetUpProps } from "./form";
import { hostOf, signIns } from "./Mailbox";
import { Secret } from "./Secret";
import { SettingFields } from "./SettingFields";

/** The settings of a connector that sends notifications to agents. */
export function Notifier({ connector, draft, again }: SetUpProps) {
  const words = t.sending.notifier;
  const { settings } = draft.form;
  const choose = (name: string) => (value: string) => draft.set({ settings: { ...settings, [name]: value } });
  const mail = connector.kind === "smtp";
  return (
    <>
      <section class="part notifier">
        <p>{words.abouts[connector.kind]}</p>
        <SettingFields kind={connector.kind} names={mail ? ["server", "from", "username", "console"] : ["console"]} draft={draft} />
        {mail ? (
          <MailSignIn connector={connector} draft={draft} again={again} />
        ) : (
          <Secret connector={connector} name="bot_token" again={again} />
        )}
        {mail && (
          <Setting name={words.security}>
            <Select<string>
              value={settings.security?.replace("starttls", "") ?? ""}
              options={words.securities}
              choose={choose("security")}
            />
          </Setting>
        )}
        <Setting name={words.language} hint={words.choose}>
          <Select value={settings.language ?? "en"} options={languages} choose={choose("language")} />
        </Setting>
      </section>
      <TestMessage connector={connector} />
    </>
  );
}

/** The values that each way of signing in to an SMTP server needs, and the host that issues its tokens. */
const mailSignIns: Record<string, { settings: string[]; secrets: string[]; host: string }> = {
  ...signIns,
  client_credentials: { settings: ["tenant", "client_id"], secrets: ["client_secret"], host: "login.microsoftonline.com" },
};

function MailSignIn({ connector, draft, again }: SetUpProps) {
  const { settings } = draft.form;
  const auth = settings.auth || "password";
  const signIn = mailSignIns[auth] ?? signIns.password;
  return (
    <>
      <Setting name={t.mailboxes.signIn} hint={signIn.host && fill(t.mailboxes.allow, { hosts: hostOf(settings.token_url, signIn.host) })}>
        <Select<string>
          value={auth}
          options={{ ...t.mailboxes.signIns, client_credentials: t.sending.notifier.application }}
          choose={(chosen) => draft.set({ settings: { ...settings, auth: chosen } })}
        />
      </Setting>
      <SettingFields kind={connector.kind} names={signIn.settings} draft={draft} />
      {signIn.secrets.map((name) => (
        <Secret key={name} connector={connector} name={name} again={again} />
      ))}
    </>
  );
}

function TestMessage({ connector: { id } }: { connector: Connector }) {
  const words = t.sending.notifier;
  const all = [...agents.value.values()].sort((one, other) => byName(one.name, other.name));
  const [chosen, choose] = useState(me());
  const agent = all.find((one) => one.id === chosen) ?? all[0];
  const [result, setResult] = useState({ sent: "", wrong: "" });
  const [busy, setBusy] = useState(false);
  if (!agent) return null;
  const send = async () => {
    if (busy) return;
    setBusy(true);
    try {
      const { data } = await api.call("POST /v1/connectors/{id}/test", { path: { id }, body: { agent: agent.id } });
      const wrong = data.missing.map((one) => `${sentence(one.detail)}.`).join(" ");
      setResult({ sent: wrong ? "" : fill(words.sent, { agent: agent.name }), wrong });
    } catch (error) {
      setResult({ sent: "", wrong: wordsOf(error) });
    }
    setBusy(false);
  };
  return (
    <section class="part">
      <p class="row wrap">
        <Named name={words.recipient}>
          <Select value={agent.id} options={Object.fromEntries(all.map((one) => [one.id, one.name]))} choose={choose} />
        </Named>
        <button type="button" class="button" onClick={send} aria-disabled={busy}>
          {words.test}
        </button>
      </p>
      <p role="status">{result.sent}</p>
      <p class="wrong" role="alert">
        {result.wrong}
      </p>
    </section>
  );
}
