import { useId, useState } from "preact/hooks";
import type { Connector } from "../../../client/rondo";
import { Interpolate } from "../../components/Interpolate";
import { ElapsedTime, Timestamp } from "../../components/time";
import { api } from "../../data/api";
import { formatError } from "../../data/draft";
import { showToast } from "../../shell/toast";
import { t } from "../../texts";

interface Props {
  connector: Connector;
  name: string;
  reload: () => void;
}

/** The field for a provider's secret. Secrets are write-only, so it shows only when the secret was set. */
export function SecretField({ connector, name, reload }: Props) {
  const texts = t.connections.in;
  const field = useId();
  const [text, setText] = useState("");
  const [error, setError] = useState("");
  const save = async (event: Event) => {
    event.preventDefault();
    const value = text.trim();
    if (!value) return;
    try {
      const args = { path: { id: connector.id }, body: { secrets: { [name]: value } } };
      await api.call("PATCH /v1/connectors/{id}", args, { timeout: 5_000 });
      setText("");
      setError("");
      showToast(connector.secrets_set.some((storedSecret) => storedSecret.name === name) ? texts.kept : texts.saved);
    } catch (error) {
      setError(formatError(error));
    }
    reload();
  };
  return (
    <div>
      <form onSubmit={save}>
        <label for={field}>
          <span>
            <b>{texts.secrets[`${connector.kind}.${name}`] ?? texts.secrets[name]}</b>{" "}
            <span class="soft">{texts.stands[`${connector.kind}.${name}`] ?? texts.stands[name]}</span>
          </span>
        </label>
        <p class="row">
          <input
            id={field}
            type="password"
            autocomplete="off"
            value={text}
            placeholder={texts.writing}
            onInput={(event) => setText(event.currentTarget.value)}
          />
          <button type="submit" class="button">
            {texts.write}
          </button>
        </p>
      </form>
      <p class="wrong" role="alert">
        {error}
      </p>
      <SecretStatus connector={connector} name={name} />
    </div>
  );
}

/** Shows when a secret was set, and how long the previous one remains valid. */
export function SecretStatus({ connector, name }: Pick<Props, "connector" | "name">) {
  const texts = t.connections.in;
  return (
    <>
      {connector.secrets_set
        .filter((storedSecret) => storedSecret.name === name)
        .map(({ since, until }) => (
          <p key={since} class="small dim">
            {until ? (
              <Interpolate text={texts.before} values={{ time: <Timestamp time={until} /> }} />
            ) : (
              since && <Interpolate text={texts.set} values={{ time: <ElapsedTime at={since} /> }} />
            )}
          </p>
        ))}
    </>
  );
}
