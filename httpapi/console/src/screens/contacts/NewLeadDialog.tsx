import { signal } from "@preact/signals";
import { newKey } from "../../../client/rondo";
import { FormDialog } from "../../components/FormDialog";
import { compareNames } from "../../components/ParticipantPicker";
import { runAction } from "../../data/actions";
import { api } from "../../data/api";
import { agentName, teamName, teams } from "../../data/directory";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";

const emptyForm = { name: "", address: "", team: "", note: "" };

/** Outside the component, so that the input survives closing the dialog to answer an offer. */
const form = signal(emptyForm);

/** Enters a lead by hand, such as after a phone call, and has a team's rotation assign it. */
export function NewLeadDialog({ onClose }: { onClose: () => void }) {
  const texts = t.newLead;
  const options = [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name));
  const { name, address, note } = form.value;
  const team = form.value.team || (options.length === 1 ? (options[0]?.id ?? "") : "");
  const update = (field: keyof typeof emptyForm) => (event: { currentTarget: { value: string } }) => {
    form.value = { ...form.value, [field]: event.currentTarget.value };
  };
  const submit = async () => {
    const contact = await findOrCreateContact(name.trim(), address.trim());
    const request = writeRequest("POST /v1/contacts/{id}/assign", { path: { id: contact.id }, body: { team, keep_open: true } });
    const lead = (await request.send()).conversation;
    const names = { name: contact.name, agent: agentName(lead?.assignee ?? contact.owner), team: teamName(lead?.team ?? team) };
    showToast(interpolate(names.agent ? texts.assigned : texts.waiting, names));
    const text = note.trim();
    if (lead && text && !(await runAction("POST /v1/conversations/{id}/notes", { path: { id: lead.id }, body: { id: newKey(), text } })))
      return;
    form.value = { ...emptyForm, team };
    location.replace(lead ? routeUrl("story", lead.id) : routeUrl("contacts", contact.id));
  };
  return (
    <FormDialog title={texts.title} submitLabel={texts.submit} onSubmit={submit} onClose={onClose}>
      <label>
        {t.details.name}
        <input required maxLength={200} value={name} onInput={update("name")} />
      </label>
      <label>
        {texts.address}
        <input required maxLength={200} value={address} onInput={update("address")} />
      </label>
      <label>
        {texts.team}
        <select required value={team} onChange={update("team")}>
          <option value="">{options.length ? texts.chooseTeam : texts.noTeams}</option>
          {options.map((option) => (
            <option key={option.id} value={option.id}>
              {option.name}
            </option>
          ))}
        </select>
      </label>
      <label>
        {texts.note}
        <textarea rows={3} value={note} onInput={update("note")} />
      </label>
      <p class="small soft">{texts.about}</p>
    </FormDialog>
  );
}

/** A retry finds the contact of the first attempt, and the server reuses its open lead, so it costs no second turn. */
async function findOrCreateContact(name: string, address: string) {
  const [existing] = (await api.call("GET /v1/contacts", { query: { address } })).data.items;
  return existing ?? writeRequest("PUT /v1/contacts/{id}", { path: { id: newKey() }, body: { name, addresses: [address] } }).send();
}
