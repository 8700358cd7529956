import type { Connector } from "../../../client/rondo";
import { act } from "../../data/acts";
import { api, may } from "../../data/api";
import { usePolled } from "../../data/poll";
import { At } from "../../parts/time";
import { at } from "../../shell/route";
import { t } from "../../texts";
import { sentence } from "./Fares";

/** Lists the work that a connector has failed to do, with actions to retry or dismiss it. */
export function FailedItems({ connector: { id }, again }: { connector: Connector; again: () => void }) {
  const words = t.sending.items;
  const path = { id };
  const list = usePolled(async () => (await api.call("GET /v1/connectors/{id}/failed-items", { path })).data.items, 3_000);
  const send = (action: "retry" | "dismiss", item?: string) => async () => {
    await act(`POST /v1/connectors/{id}/${action}`, { path, body: item ? { item } : {} }, { done: words.done[action] });
    list.again();
    again();
  };
  const allowed = may("connectors.write");
  const items = list.value ?? [];
  return (
    <section class="part">
      <h2>{words.title}</h2>
      <p class="soft">{words.about}</p>
      <ul class="rows">
        {items.map((one) => (
          <li key={one.id} class="wrap">
            <span class="grow">
              {words.kinds[one.kind]} {(one.kind === "ticket" || one.kind === "notification") && one.id.split(":")[1]}{" "}
              {one.conversation && (
                <a class="link" href={at("story", one.conversation)}>
                  {words.conversation}
                </a>
              )}{" "}
              {one.since && <At time={one.since} class="small dim" />}
            </span>
            <span class={one.final ? "late" : "soft"}>{one.final ? words.final : words.retrying}</span>
            {allowed && !one.final && (
              <button type="button" class="button" onClick={send("retry", one.id)}>
                {words.retry}
              </button>
            )}
            {allowed && (
              <button type="button" class="button plain" onClick={send("dismiss", one.id)}>
                {words.dismiss}
              </button>
            )}
            <p class="refused small soft">{sentence(one.detail)}</p>
          </li>
        ))}
      </ul>
      {allowed && items.length > 1 && (
        <p class="row wrap deeds">
          <button type="button" class="button" onClick={send("retry")}>
            {words.retryAll}
          </button>
          <button type="button" class="button plain" onClick={send("dismiss")}>
            {words.dismissAll}
          </button>
        </p>
      )}
    </section>
  );
}
