import { useState } from "preact/hooks";
import type { Node } from "../../../client/rondo";
import { CopyableText } from "../../components/CopyableText";
import { runAction } from "../../data/actions";
import { interpolate, t } from "../../texts";
import { proposeNode, startCommand } from "./newNode";

/** Shows the command that starts a new node, and the button that adds it to the cluster. */
export function AddNode({ nodes, onChanged }: { nodes: Node[]; onChanged: () => void }) {
  const [host, setHost] = useState("");
  const [busy, setBusy] = useState(false);
  const texts = t.cluster.add;
  const node = proposeNode(nodes, host.trim());
  const add = async (event: Event) => {
    event.preventDefault();
    if (busy || !node) return;
    setBusy(true);
    const body = { address: node.cluster, id: node.id };
    if (await runAction("POST /v1/cluster/nodes", { body }, { successMessage: interpolate(texts.done, { node: node.id }) })) setHost("");
    setBusy(false);
    onChanged();
  };
  return (
    <details class="part">
      <summary>{texts.title}</summary>
      <form class="add" onSubmit={add}>
        <label>
          {texts.host}
          <input type="text" required placeholder="10.0.0.4" value={host} onInput={(event) => setHost(event.currentTarget.value)} />
        </label>
        {node && (
          <ol class="steps">
            <li>
              <p>{texts.type}</p>
              <CopyableText name={texts.copy} text={startCommand(node)} />
              <p class="small dim">{texts.tls}</p>
            </li>
            <li>
              <p>{texts.finally}</p>
              <button type="submit" class="button" aria-disabled={busy}>
                {interpolate(texts.take, { node: node.id })}
              </button>
            </li>
          </ol>
        )}
      </form>
    </details>
  );
}
