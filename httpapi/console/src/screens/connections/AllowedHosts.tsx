import { CreateForm } from "../../components/CreateForm";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { usePolled } from "../../data/poll";
import { interpolate, t } from "../../texts";

const pollIntervalMs = 10_000;

/** The public hosts that the cluster may call. */
export function AllowedHosts() {
  const texts = t.connections.hosts;
  const { value: hosts, reload } = usePolled(async () => (await api.call("GET /v1/cluster/hosts", {})).data, pollIntervalMs);
  if (!hosts) return null;
  const allowed = hasPermission("access.write");
  const allow = async (text: string) => {
    const host = URL.canParse(text) && text.includes("://") ? new URL(text).host : text;
    await api.call(
      "PUT /v1/cluster/hosts",
      { body: { allowed: [...new Set([...hosts.allowed, host])] } },
      hosts.revision ? { match: `"${hosts.revision}"` } : { create: true },
    );
    reload();
  };
  const remove = (host: string) =>
    runAction(
      "PUT /v1/cluster/hosts",
      { body: { allowed: hosts.allowed.filter((other) => other !== host) } },
      { seenRevision: hosts.revision },
    ).then(reload);
  return (
    <section>
      <h2>{texts.title}</h2>
      <p class="soft">{hosts.enabled ? texts.description : texts.disabled}</p>
      <ul class="rows">
        {hosts.allowed.map((host) => (
          <li key={host} class="wrap">
            <bdi class="grow">{host}</bdi>
            {allowed && (
              <button type="button" class="button plain" aria-label={interpolate(texts.removeOne, { host })} onClick={() => remove(host)}>
                {texts.remove}
              </button>
            )}
          </li>
        ))}
      </ul>
      {allowed && hosts.enabled && <CreateForm name={texts.allow} field={texts.host} create={allow} />}
    </section>
  );
}
