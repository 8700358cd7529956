import { useState } from "preact/hooks";
import { CopyAsCommandMenu } from "../../components/CopyAsCommandMenu";
import { api } from "../../data/api";
import { usePolled } from "../../data/poll";
import { writeRequest } from "../../data/writeRequest";
import { interpolate, t } from "../../texts";
import { formatBytes } from "../../texts/sizes";
import { download } from "./download";

const pollIntervalMs = 60_000;

/** Downloads a snapshot and shows the progress. */
export function SnapshotDownload() {
  const { value: nodes = [] } = usePolled(async () => (await api.call("GET /v1/cluster/health", {})).data.nodes, pollIntervalMs);
  const [received, setReceived] = useState<number>();
  const [message, setMessage] = useState("");
  const estimatedBytes = Math.max(0, ...nodes.map((node) => node.snapshot?.bytes ?? 0));
  const save = async () => {
    if (received !== undefined) return;
    setMessage("");
    setReceived(0);
    try {
      const { name, bytes } = await download(`${api.node}/v1/cluster/snapshot`, setReceived);
      setMessage(interpolate(t.cluster.snapshot.saved, { name, size: formatBytes(bytes) }));
    } catch (error) {
      setMessage(error instanceof Error ? error.message : t.actions.failed);
    }
    setReceived(undefined);
  };
  const progress =
    received &&
    (estimatedBytes > received
      ? interpolate(t.cluster.snapshot.gotOf, { got: formatBytes(received), about: formatBytes(estimatedBytes) })
      : formatBytes(received));
  return (
    <section class="part" aria-label={t.cluster.snapshot.title}>
      <h2>{t.cluster.snapshot.title}</h2>
      <p class="soft">{t.cluster.snapshot.description}</p>
      <p class="row wrap">
        <button type="button" class="button" aria-disabled={received !== undefined} onClick={save}>
          {t.cluster.snapshot.save}
        </button>
        <CopyAsCommandMenu request={writeRequest("GET /v1/cluster/snapshot", {})} />
        {received !== undefined && (
          <progress
            max={estimatedBytes || undefined}
            value={estimatedBytes && received < estimatedBytes ? received : undefined}
            aria-label={t.cluster.snapshot.title}
          />
        )}
        <span role="status">{received === undefined ? message : ""}</span>
        <span class="soft">{progress}</span>
      </p>
    </section>
  );
}
