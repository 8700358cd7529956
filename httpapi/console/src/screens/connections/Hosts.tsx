import { act } from "../../data/acts";
import { api, may } from "../../data/api";
import { usePolled } from "../../data/poll";
import { Create } from "../../parts/Create";
import { fill, t } from "../../texts";

const every = 10_000;

/** The public hosts that the cluster may call. */
export function Hosts() {
  const words = t.connections.hosts;
  const { value: hosts, again } = usePolled(async () => (await api.call("GET /v1/cluster/hosts", {})).data, every);
  if (!hosts) return null;
  const allowed = may("access.write");
  const allow = async (text: string) => {
    const host = URL.canParse(text) && text.includes("://") ? new URL(text).host : text;
    await api.call(
      "PUT /v1/cluster/hosts",
      { body: { allowed: [...new Set([...hosts.allowed, host])] } },
      hosts.revision ? { match: `"${hosts.revision}"` } : { create: true },
    );
    again();
  };
  const remove = (host: string) =>
    act("PUT /v1/cluster/hosts", { body: { allowed: hosts.allowed.filter((other) => other !== host) } }, { seen: hosts.revision }).then(
      again,
    );
  return (
    <section>
      <h2>{words.title}</h2>
      <p class="soft">{hosts.enabled ? words.about : words.disabled}</p>
      <ul class="rows">
        {hosts.allowed.map((host) => (
          <li key={host} class="wrap">
            <bdi class="grow">{host}</bdi>
            {allowed && (
              <button type="button" class="button plain" aria-label={fill(words.removeOne, { host })} onClick={() => remove(host)}>
                {words.remove}
              </button>
            )}
          </li>
        ))}
      </ul>
      {allowed && hosts.enabled && <Create name={words.allow} field={words.host} create={allow} />}
    </section>
  );
}
