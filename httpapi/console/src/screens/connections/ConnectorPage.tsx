import type { Connector } from "../../../client/rondo";
import { api, may } from "../../data/api";
import { change } from "../../data/change";
import { useDraft } from "../../data/draft";
import { Missing } from "../../parts/Missing";
import { Remove } from "../../parts/Remove";
import { SaveBar } from "../../parts/SaveBar";
import { Title } from "../../parts/Title";
import { at } from "../../shell/route";
import { fill, t } from "../../texts";
import { ConnectorFields } from "./ConnectorFields";
import { FailedItems } from "./FailedItems";
import { Fares } from "./Fares";
import { formOf, patchOf } from "./form";
import { HelpDesk } from "./HelpDesk";
import { Notifier } from "./Notifier";
import { isHelpDesk, isNotifier } from "./providers";
import { Relay, Replies, SendFailure } from "./Sending";
import { SetUp } from "./SetUp";
import { Sources } from "./Sources";
import { useForgotten } from "./shownOnce";
import { TryConnector } from "./TryConnector";
import { useConnector } from "./useConnectors";

/** A connector's status, setup instructions and settings. */
export function ConnectorPage({ id }: { id: string }) {
  const { value: connector, again } = useConnector(id);
  useForgotten();
  if (!connector) return <Missing up={["connections", t.connections.title]} text={t.connections.in.gone} />;
  return <OneConnector connector={connector} again={again} />;
}

function OneConnector({ connector, again }: { connector: Connector; again: () => void }) {
  const words = t.connections.in;
  const path = { id: connector.id };
  const draft = useDraft({
    subject: `connectors/${connector.id}`,
    row: connector,
    formOf,
    read: async () => (await api.call("GET /v1/connectors/{id}", { path })).data,
    change: (form, changed) => change("PATCH /v1/connectors/{id}", { path, body: patchOf(connector.id, form, changed) }),
  });
  const { form, set } = draft;
  const allowed = may("connectors.write");
  const receives = !isNotifier(connector.kind);
  return (
    <div class="connections">
      <header class="head">
        <Title up={["connections", t.connections.title]} name={form.name} set={allowed ? (name) => set({ name }) : undefined} />
        <p class="soft">{words.kinds[connector.kind]}</p>
      </header>
      <div class="fares" role="status">
        {receives ? <Fares connector={connector} full /> : <span class="soft">{t.sending.notifier.ready}</span>}
        <SendFailure connector={connector} />
      </div>
      {connector.failed_items > 0 && <FailedItems connector={connector} again={again} />}
      {allowed && receives && <TryConnector connector={connector} />}
      {allowed && <Relay connector={connector} again={again} />}
      {allowed && receives && <SetUp connector={connector} draft={draft} again={again} />}
      {allowed && <Replies connector={connector} draft={draft} again={again} />}
      {allowed && !receives && <Notifier connector={connector} draft={draft} again={again} />}
      {allowed && <Sources connector={connector} draft={draft} />}
      {isHelpDesk(connector.kind) && <HelpDesk connector={connector} draft={draft} />}
      <fieldset class="part" disabled={!allowed} hidden={!receives}>
        <ConnectorFields draft={draft} />
      </fieldset>
      {allowed && (
        <p class="part">
          <Remove
            name={words.remove}
            question={fill(receives ? words.removing : t.sending.notifier.remove, { name: form.name })}
            call="DELETE /v1/connectors/{id}"
            given={{ path }}
            done={fill(t.setup.removed, { name: form.name })}
            subject={`connectors/${connector.id}`}
            then={at("connections")}
          />
        </p>
      )}
      <SaveBar draft={draft} names={words.fields} done={words.saved} />
    </div>
  );
}
