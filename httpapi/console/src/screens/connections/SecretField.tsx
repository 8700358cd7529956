import type { Connector } from "../../../client/rondo";
import { Interpolate } from "../../components/Interpolate";
import { ElapsedTime, Timestamp } from "../../components/time";
import { t } from "../../texts";
import type { SetupProps } from "./form";

type Props = Omit<SetupProps, "reload"> & { name: string };

/** The field for a provider's secret. Secrets are write-only, so it is empty until a new one is entered. */
export function SecretField({ connector, name, draft: { form, set, fieldErrors } }: Props) {
  const texts = t.connections.in;
  const { [name]: text = "", ...others } = form.secrets;
  const error = fieldErrors[`/secrets/${name}`];
  const enter = (value: string) => set({ secrets: value.trim() ? { ...others, [name]: value } : others });
  return (
    <div>
      <label class="secret-field">
        <span>
          <b>{texts.secrets[`${connector.kind}.${name}`] ?? texts.secrets[name]}</b>{" "}
          <span class="soft">{texts.stands[`${connector.kind}.${name}`] ?? texts.stands[name]}</span>
        </span>
        <input
          type="password"
          autocomplete="off"
          value={text}
          placeholder={texts.writing}
          onInput={(event) => enter(event.currentTarget.value)}
        />
        {error && <span class="small late">{error}</span>}
      </label>
      <SecretStatus connector={connector} name={name} />
    </div>
  );
}

/** Shows when a secret was set, and how long the previous one remains valid. */
export function SecretStatus({ connector, name }: { connector: Connector; name: string }) {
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
