import type { Connector } from "../../../client/rondo";
import { Select, SettingRow } from "../../components/formControls";
import { api, hasPermission } from "../../data/api";
import type { Draft } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { t } from "../../texts";
import { AgentMapping } from "./AgentMapping";
import { AssigneeComparison } from "./AssigneeComparison";
import { TechnicalDetail } from "./Diagnostic";
import type { ConnectorForm } from "./form";
import { HelpDeskImport } from "./HelpDeskImport";

const pollIntervalMs = 5_000;

interface Props {
  connector: Connector;
  draft: Draft<ConnectorForm>;
}

/** The help desk sync settings, comparison results and agent mapping. */
export function HelpDeskSync({ connector, draft: { form, set, fieldErrors } }: Props) {
  const texts = t.connections.desk;
  const path = { id: connector.id };
  const { value } = usePolled(async () => {
    const [desk, compared] = await Promise.all([
      api.call("GET /v1/connectors/{id}/agents", { path }),
      api.call("GET /v1/connectors/{id}/comparison", { path }),
    ]);
    return { desk: desk.data, compared: compared.data };
  }, pollIntervalMs);
  const canBeOff = !connector.polling;
  const mode = form.settings.assignments || (canBeOff ? "" : "write");
  const options = Object.fromEntries(Object.entries(texts.options).filter(([option]) => option || canBeOff));
  return (
    <section class="part">
      <h2>{texts.title}</h2>
      <fieldset disabled={!hasPermission("connectors.write")}>
        <SettingRow name={texts.assignments} hint={texts.hints[mode]} error={fieldErrors["/settings/assignments"]}>
          <Select value={mode} options={options} onSelect={(assignments) => set({ settings: { ...form.settings, assignments } })} />
        </SettingRow>
      </fieldset>
      {value?.desk.reason && (
        <p class="late">
          {texts.reasons[value.desk.reason] ?? texts.unreachable}{" "}
          <span class="small">
            <TechnicalDetail detail={value.desk.detail} />
          </span>
        </p>
      )}
      {value && <AssigneeComparison compared={value.compared} desk={value.desk} />}
      {value?.desk.listed_at && (
        <>
          <AgentMapping desk={value.desk} field={connector.settings.agent_field} />
          <HelpDeskImport connector={connector.id} backlog={connector.polling?.left_to_import ?? 0} />
        </>
      )}
    </section>
  );
}
