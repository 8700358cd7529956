import { api } from "../../data/api";
import { usePolled } from "../../data/poll";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

const pollIntervalMs = 120_000;

/** How many set-aside items nobody has reviewed. They are no problem, so the line is not in that list. */
export function NewSetAside() {
  const read = async () => (await api.call("GET /v1/set-aside", { query: { consistency: "stale" } })).data.connectors;
  const { value: connectors = [] } = usePolled(read, pollIntervalMs);
  if (!connectors.length) return null;
  return (
    <p class="row wrap soft">
      {t.setAside.newItems}
      {connectors.map(({ id, name, new: count }) => (
        <a key={id} class="link" href={routeUrl("connections", "in", id)}>
          <bdi>{name}</bdi> ({count})
        </a>
      ))}
    </p>
  );
}
