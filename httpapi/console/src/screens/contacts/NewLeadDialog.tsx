import { type Contact, newKey } from "../../../client/rondo";
import { FormDialog } from "../../components/FormDialog";
import { compareNames } from "../../components/ParticipantPicker";
import { api, isUpgradedTo } from "../../data/api";
import { agentName, teamName, teams } from "../../data/directory";
import { storedDraft } from "../../data/textDraft";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { toNoteBody } from "../timeline/Notes";

const emptyForm = { name: "", address: "", team: "", note: "" };

/** Enters a lead by hand, such as after a phone call, and has a team's rotation assign it. */
export function NewLeadDialog({ onClose }: { onClose: () => void }) {
  const texts = t.newLead;
  const options = [...teams.value.values()].sort((a, b) => compareNames(a.name, b.name));
  // The input survives closing the dialog to answer an offer.
  const [draft, storeDraft] = storedDraft<typeof emptyForm>("new lead");
  const form = draft.value ?? emptyForm;
  const { name, address, note } = form;
  const team = form.team || (options.length === 1 ? (options[0]?.id ?? "") : "");
  const update = (field: keyof typeof emptyForm) => (event: { currentTarget: { value: string } }) => {
    storeDraft({ ...form, [field]: event.currentTarget.value });
  };
  const submit = async () => {
    const contact = await findOrCreateContact(name.trim(), address.trim());
    const hasNote = note.trim() !== "";
    const lead = await findOrCreateLead(contact, team, hasNote);
    const names = { name: contact.name, agent: agentName(lead ? lead.assignee : contact.owner), team: teamName(lead?.team ?? team) };
    if (lead && hasNote) await writeRequest("POST /v1/conversations/{id}/notes", { path: { id: lead.id }, body: toNoteBody(note) }).send();
    storeDraft(undefined);
    const isWithOwner = contact.owner && (!lead || lead.assignee === contact.owner);
    const forOwner = hasNote ? texts.noteToOwner : texts.owned;
    showToast(interpolate(isWithOwner ? forOwner : names.agent ? texts.assigned : texts.waiting, names));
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
        <textarea rows={3} maxLength={2000} value={note} onInput={update("note")} />
      </label>
      <p class="small soft">{texts.about}</p>
    </FormDialog>
  );
}

async function findOrCreateContact(name: string, address: string) {
  const [existing] = (await api.call("GET /v1/contacts", { query: { address } })).data.items;
  return existing ?? writeRequest("PUT /v1/contacts/{id}", { path: { id: newKey() }, body: { name, addresses: [address] } }).send();
}

/**
 * A contact who has an owner costs no turn. Their open lead or conversation is used. Without one, the owner gets a new lead
 * only if there is a note to read. An unfinished upgrade rejects that, and the dialog keeps the note.
 */
async function findOrCreateLead({ id, owner }: Contact, team: string, hasNote: boolean) {
  if (owner) {
    const { items } = (await api.call("GET /v1/conversations", { query: { contact: id, status: ["open", "snoozed"] } })).data;
    if (items.length || !hasNote) return items.find((item) => item.kind === "lead") ?? items[0];
  }
  const body = { team, keep_open: true, ...(owner && isUpgradedTo(17) && { to_owner: true }) };
  return (await writeRequest("POST /v1/contacts/{id}/assign", { path: { id }, body }).send()).conversation;
}
