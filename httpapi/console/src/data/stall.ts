import { signal } from "@preact/signals";
import { staleAfterMs } from "./refresher";

// A node that hangs keeps the event stream open, but no longer reports its position every second. A visible tab then
// probes the node, because a proxy may only be holding back the stream.

/** Whether the stream's node has been silent for too long. */
export const nodeStalled = signal(false);

const quietMs = 1500;
const giveUpMs = 5000;

/** Watches the stream's node, which is "" while disconnected. Calls `giveUp` if it does not respond. */
export async function watchForStall(current: () => { node: string; heardAt: number }, giveUp: (node: string) => void): Promise<never> {
  for (let pause = quietMs; ;) {
    await new Promise((done) => setTimeout(done, pause));
    const { node, heardAt } = current();
    pause = Math.min(quietMs, heardAt + quietMs - Date.now());
    if (pause > 0) continue;
    pause = quietMs;
    if (!node || document.hidden) continue;
    const isSilent = () => current().node === node && current().heardAt === heardAt;
    const notice = setTimeout(() => {
      nodeStalled.value = isSilent();
    }, staleAfterMs - quietMs);
    // Only silence counts: a node that is down also ends the stream.
    const timeout = AbortSignal.timeout(giveUpMs);
    await fetch(`${node}/livez`, { mode: "no-cors", credentials: "omit", cache: "no-store", signal: timeout }).catch(() => undefined);
    clearTimeout(notice);
    if (timeout.aborted && isSilent()) giveUp(node);
    nodeStalled.value = false;
  }
}
