import { useState } from "preact/hooks";
import { CreateButton } from "../../components/CreateButton";
import { InlineLabel, Select } from "../../components/formControls";
import { api, liveNode } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

/** The form that creates a connector for notifications to agents. The connector's page has the remaining setup steps. */
export function NewNotifier() {
  const texts = t.connections.in;
  const [kind, setKind] = useState<"slack" | "smtp">("slack");
  const [details, setDetails] = useState<"on" | "off">("off");
  const create = async (name: string) => {
    const publicUrl = (await api.call("GET /v1/cluster/url", {})).data.url;
    const settings = {
      ...(publicUrl ? {} : { console: liveNode.value }),
      ...(details === "on" && { include_details: details }),
    };
    const body = { name, kind, settings };
    const { data } = await createWithUniqueId(name, (id) => api.call("PUT /v1/connectors/{id}", { path: { id }, body }, { create: true }));
    location.hash = routeUrl("connections", "in", data.id);
  };
  return (
    <CreateButton name={texts.create} field={texts.name} create={create} defaultName={texts.names[kind]}>
      <InlineLabel name={texts.provider}>
        <Select value={kind} options={{ slack: texts.kinds.slack, smtp: texts.kinds.smtp }} onSelect={setKind} />
      </InlineLabel>
      <InlineLabel name={t.sending.notifier.details}>
        <Select value={details} options={t.sending.notifier.detailsOptions} onSelect={setDetails} />
      </InlineLabel>
      <p class="small soft">{t.sending.notifier.detailsHint}</p>
    </CreateButton>
  );
}
