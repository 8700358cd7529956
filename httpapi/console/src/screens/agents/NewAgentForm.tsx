import { useState } from "preact/hooks";
import { CreateButton } from "../../components/CreateButton";
import { MultiSelect } from "../../components/MultiSelect";
import { runAction } from "../../data/actions";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { teams } from "../../data/directory";
import { newMemberBody } from "../../data/membership";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { parsePeople } from "../onboarding/parsePeople";

/** Creates an agent who can get conversations at once: in their teams, and available. */
export function NewAgentForm() {
  const [selected, select] = useState(teams.value.size === 1 ? [...teams.value.keys()] : []);
  const [available, setAvailable] = useState(true);
  const create = async (text: string) => {
    // "Ana Ruiz ana@example.com" is a name and an address. Without an address, a comma belongs to the name.
    const [person, ...others] = parsePeople(text);
    const { name, email } = person?.email && !others.length ? person : { name: text, email: undefined };
    const response = await createWithUniqueId(name, (id) =>
      api.call("PUT /v1/agents/{id}", { path: { id }, body: { name, ...(email && { email }) } }, { create: true }),
    );
    const { id } = response.data;
    // The agent exists now, so a failure below is a toast, and their page has the controls to try again.
    for (const team of selected)
      await runAction("PUT /v1/teams/{id}/members/{agent}", { path: { id: team, agent: id }, body: newMemberBody(team) });
    if (available) await runAction("PUT /v1/agents/{id}/presence", { path: { id }, body: { status: "available" } });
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
