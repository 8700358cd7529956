import { useState } from "preact/hooks";
import { api } from "../../data/api";
import { inboxes } from "../../data/directory";
import { make } from "../../data/make";
import { site } from "../../data/site";
import { Create } from "../../parts/Create";
import { byName } from "../../parts/People";
import { Named, Select } from "../../parts/settings";
import { at } from "../../shell/route";
import { t } from "../../texts";
import { isNotifier, type Provider } from "./providers";
import { makeWord } from "./word";

/** The form that creates a connector. The connector's page has the remaining setup steps. */
export function NewConnector() {
  const words = t.connections.in;
  const [kind, setKind] = useState<Provider>("whatsapp");
  const all = [...inboxes.value.values()].sort((one, other) => byName(one.name, other.name));
  const [chosen, setInbox] = useState<string>();
  const inbox = chosen ?? all.find((one) => one.channel.kind === kind)?.id ?? all[0]?.id ?? "";
  const create = async (name: string) => {
    const body = isNotifier(kind) ? { name, kind, settings: { console: site } } : { name, kind, inbox };
    const put = (id: string) => api.call("PUT /v1/connectors/{id}", { path: { id }, body }, { create: true });
    const { data } = await make(name, put);
    await makeWord(data).catch(() => undefined); // the connector's page offers a retry and shows the error
    location.hash = at("connections", "in", data.id);
  };
  return (
    <Create name={words.create} field={words.name} create={create} usual={words.names[kind]}>
      <Named name={words.provider}>
        <Select value={kind} options={words.kinds} choose={setKind} />
      </Named>
      {!isNotifier(kind) && (
        <Named name={words.inbox}>
          <Select value={inbox} options={Object.fromEntries(all.map((one) => [one.id, one.name]))} choose={setInbox} />
        </Named>
      )}
    </Create>
  );
}
