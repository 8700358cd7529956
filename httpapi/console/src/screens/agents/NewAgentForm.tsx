import { useState } from "preact/hooks";
import { CreateButton } from "../../components/CreateButton";
import { MultiSelect } from "../../components/MultiSelect";
import { runAction } from "../../data/actions";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { teams } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { parsePeople } from "../onboarding/parsePeople";
import { isDeletedAgent } from "./deletedAgent";

/** Creates an agent who can get conversations at once: in their teams, and available. */
export function NewAgentForm() {
  const [selected, select] = useState(teams.value.size === 1 ? [...teams.value.keys()] : []);
  const [available, setAvailable] = useState(true);
  const create = async (text: string) => {
    // "Ana Ruiz ana@example.com" is a name and an address. Without an address, a comma belongs to the name.
    const [person, ...others] = parsePeople(text);
    const { name, email } = person?.email && !others.length ? person : { name: text, email: undefined };
    const body = { name, ...(email && { email }) };
    const put = (id: string) => api.call("PUT /v1/agents/{id}", { path: { id }, body }, { create: true });
    const response = await createWithUniqueId(name, put, isDeletedAgent);
    const { id } = response.data;
    // The agent exists now, so a failure below is a toast, and their page has the controls to try again.
    // The status comes first, because an empty team warns of a first member who is unavailable.
    if (available) await runAction("PUT /v1/agents/{id}/presence", { path: { id }, body: { status: "available" } });
    for (const team of selected) await runAction("PUT /v1/teams/{id}/members/{agent}", { path: { id: team, agent: id }, body: {} });
    location.hash = routeUrl("people", id);
  };
  return (
    <CreateButton class="main" name={t.agents.create} field={t.agents.name} create={create}>
      {teams.value.size > 0 && (
        <div class="choice">
          <span aria-hidden="true">{t.membership.teams}</span>
          <MultiSelect name={t.membership.teams} options={teams.value} selected={selected} onSelect={select} empty={t.sla.noTeam} />
        </div>
      )}
      <label class="checkbox">
        <input type="checkbox" checked={available} onChange={(event) => setAvailable(event.currentTarget.checked)} />
        {t.membership.available}
      </label>
    </CreateButton>
  );
}
