import { useState } from "preact/hooks";
import { CreateForm } from "../../components/CreateForm";
import { InlineLabel, Select } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { api, liveNode } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { inboxes } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { isNotifier, type Provider } from "./providers";
import { generateVerifyToken } from "./verifyToken";

/** The form that creates a connector. The connector's page has the remaining setup steps. */
export function NewConnector() {
  const texts = t.connections.in;
  const [kind, setKind] = useState<Provider>("whatsapp");
  const all = [...inboxes.value.values()].sort((a, b) => compareNames(a.name, b.name));
  const [selected, setInbox] = useState<string>();
  const inbox = selected ?? all.find((inbox) => inbox.channel.kind === kind)?.id ?? all[0]?.id ?? "";
  const create = async (name: string) => {
    const body = isNotifier(kind) ? { name, kind, settings: { console: liveNode.value } } : { name, kind, inbox };
    const update = (id: string) => api.call("PUT /v1/connectors/{id}", { path: { id }, body }, { create: true });
    const { data } = await createWithUniqueId(name, update);
    await generateVerifyToken(data).catch(() => undefined); // the connector's page offers a retry and shows the error
    location.hash = routeUrl("connections", "in", data.id);
  };
  return (
    <CreateForm name={texts.create} field={texts.name} create={create} defaultName={texts.names[kind]}>
      <InlineLabel name={texts.provider}>
        <Select value={kind} options={texts.kinds} onSelect={setKind} />
      </InlineLabel>
      {!isNotifier(kind) && (
        <InlineLabel name={texts.inbox}>
          <Select value={inbox} options={Object.fromEntries(all.map((inbox) => [inbox.id, inbox.name]))} onSelect={setInbox} />
        </InlineLabel>
      )}
    </CreateForm>
  );
}
