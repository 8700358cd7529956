import type { Connector } from "../../../client/rondo";
import { may } from "../../data/api";
import { inboxes, inboxName } from "../../data/directory";
import { byName } from "../../parts/People";
import { at } from "../../shell/route";
import { t } from "../../texts";
import { Fares } from "./Fares";
import { NewConnector } from "./NewConnector";
import { isNotifier } from "./providers";
import { SendFailure } from "./Sending";
import { useConnectors } from "./useConnectors";

/** Lists the connectors with their status. */
export function Connectors() {
  const words = t.connections.in;
  const { value: all } = useConnectors();
  return (
    <section>
      <h2>{words.title}</h2>
      <p class="soft">{all?.length === 0 ? words.none : words.about}</p>
      <ul class="rows">
        {all
          ?.toSorted((one, other) => byName(one.name, other.name))
          .map((one) => (
            <Row key={one.id} connector={one} />
          ))}
      </ul>
      {may("connectors.write") && (inboxes.value.size ? <NewConnector /> : <NoInbox />)}
    </section>
  );
}

function Row({ connector }: { connector: Connector }) {
  return (
    <li class="wrap">
      <a class="grow" href={at("connections", "in", connector.id)}>
        <b>{connector.name}</b>{" "}
        <span class="small dim">
          {t.connections.in.kinds[connector.kind]} {connector.inbox && `→ ${inboxName(connector.inbox)}`}
        </span>
      </a>
      {!isNotifier(connector.kind) && <Fares connector={connector} />}
      <SendFailure connector={connector} />
      {connector.failed_items > 0 && <p class="refused small late">{t.sending.items.count(connector.failed_items)}</p>}
    </li>
  );
}

function NoInbox() {
  return (
    <p>
      {t.connections.in.noInbox}{" "}
      <a class="link" href={at("inboxes")}>
        {t.inboxes.title}
      </a>
    </p>
  );
}
