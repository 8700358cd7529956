import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Connector } from "../../../client/rondo";
import { InlineLabel, Select, SettingRow } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { api, currentAgentId } from "../../data/api";
import { selectableAgents } from "../../data/directory";
import { formatError } from "../../data/draft";
import { interpolate, languages, t } from "../../texts";
import { HostPermission } from "../connect/HostPermission";
import { Diagnostic } from "./Diagnostic";
import type { SetupProps } from "./form";
import { imapAuthMethods, parseHost } from "./Mailbox";
import { SecretField } from "./SecretField";
import { SettingFields } from "./SettingFields";

/** The settings of a connector that sends notifications to agents. */
export function NotifierSettings({ connector, draft }: Omit<SetupProps, "reload">) {
  const texts = t.sending.notifier;
  const { settings } = draft.form;
  const select = (name: string) => (value: string) => draft.set({ settings: { ...settings, [name]: value } });
  const mail = connector.kind === "smtp";
  return (
    <>
      <section class="part notifier">
        <p>{texts.abouts[connector.kind]}</p>
        <SettingFields kind={connector.kind} names={mail ? ["server", "from", "username", "console"] : ["console"]} draft={draft} />
        {mail ? (
          <SmtpAuthFields connector={connector} draft={draft} />
        ) : (
          <SecretField connector={connector} name="bot_token" draft={draft} />
        )}
        {mail && (
          <SettingRow name={texts.security}>
            <Select<string>
              value={settings.security?.replace("starttls", "") ?? ""}
              options={texts.securities}
              onSelect={select("security")}
            />
          </SettingRow>
        )}
        <SettingRow name={texts.notify} hint={texts.choose}>
          <Select<string> value={settings.notify || "chosen"} options={texts.notifyOptions} onSelect={select("notify")} />
        </SettingRow>
        <SettingRow name={texts.details} hint={texts.detailsHint}>
          <Select<string> value={settings.include_details || "off"} options={texts.detailsOptions} onSelect={select("include_details")} />
        </SettingRow>
        <SettingRow name={texts.language}>
          <Select value={settings.language ?? "en"} options={languages} onSelect={select("language")} />
        </SettingRow>
      </section>
      <ul>
        <HostPermission connector={connector} />
      </ul>
      <TestMessage connector={connector} />
    </>
  );
}

/** The values that each way of signing in to an SMTP server needs, and the host that issues its tokens. */
const smtpAuthMethods: Record<string, { settings: string[]; secrets: string[]; host: string }> = {
  ...imapAuthMethods,
  client_credentials: { settings: ["tenant", "client_id"], secrets: ["client_secret"], host: "login.microsoftonline.com" },
};

function SmtpAuthFields({ connector, draft }: Omit<SetupProps, "reload">) {
  const { settings } = draft.form;
  const auth = settings.auth || "password";
  const signIn = smtpAuthMethods[auth] ?? imapAuthMethods.password;
  return (
    <>
      <SettingRow
        name={t.mailboxes.signIn}
        hint={signIn.host && interpolate(t.mailboxes.allow, { hosts: parseHost(settings.token_url, signIn.host) })}
      >
        <Select<string>
          value={auth}
          options={{ ...t.mailboxes.signIns, client_credentials: t.sending.notifier.application }}
          onSelect={(selected) => draft.set({ settings: { ...settings, auth: selected } })}
        />
      </SettingRow>
      <SettingFields kind={connector.kind} names={signIn.settings} draft={draft} />
      {signIn.secrets.map((name) => (
        <SecretField key={name} connector={connector} name={name} draft={draft} />
      ))}
    </>
  );
}

function TestMessage({ connector: { id } }: { connector: Connector }) {
  const texts = t.sending.notifier;
  const all = selectableAgents().sort((a, b) => compareNames(a.name, b.name));
  const [selected, select] = useState(currentAgentId());
  const agent = all.find((agent) => agent.id === selected) ?? all[0];
  const [result, setResult] = useState<{ sent: string; error: ComponentChildren }>({ sent: "", error: "" });
  const [busy, setBusy] = useState(false);
  if (!agent) return null;
  const send = async () => {
    if (busy) return;
    setBusy(true);
    try {
      const { data } = await api.call("POST /v1/connectors/{id}/test", { path: { id }, body: { agent: agent.id } });
      const error = data.missing.map(({ code, name, detail }) => (
        <span key={code + name}>
          <Diagnostic reason={code} detail={detail} />{" "}
        </span>
      ));
      setResult({ sent: error.length ? "" : interpolate(texts.sent, { agent: agent.name }), error });
    } catch (error) {
      setResult({ sent: "", error: formatError(error) });
    }
    setBusy(false);
  };
  return (
    <section class="part">
      <p class="row wrap">
        <InlineLabel name={texts.recipient}>
          <Select value={agent.id} options={Object.fromEntries(all.map((agent) => [agent.id, agent.name]))} onSelect={select} />
        </InlineLabel>
        <button type="button" class="button" onClick={send} aria-disabled={busy}>
          {texts.test}
        </button>
      </p>
      <p role="status">{result.sent}</p>
      <p class="wrong" role="alert">
        {result.error}
      </p>
    </section>
  );
}
