import { type Calls, type Connector, type InboxAssignment, NoAnswer, Refusal } from "../../../client/rondo";
import { runAction } from "../../data/actions";
import { api } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { inboxes } from "../../data/directory";
import { assignForms } from "../../data/formRouting";
import { compactPhoneNumbers } from "../connections/providers";
import { initialSyncMode } from "../connections/TicketSystem";
import { generateVerifyToken } from "../connections/verifyToken";
import { canAssignForms, isFormRuleOf } from "../inboxes/FormRoutingNotice";
import type { ReplySettings } from "../inboxes/WorkedElsewhereField";
import { type ChannelProvider, channels, credentialNames } from "./channels";
import { type WorkingHours, workingDays } from "./WorkingHoursFields";

/** The wizard's input, without the secrets. */
export interface ChannelForm {
  name: string;
  settings: Record<string, string>;
  /** Who answers: an existing team, a new team of `agents`, or whoever answers an existing inbox. */
  target: "team" | "agents" | "inbox";
  team: string;
  agents: string[];
  inbox: string;
  previews: boolean;
  country?: string | null;
  /** Unset until the user chooses, so that an existing inbox keeps its setting. */
  formOwners?: InboxAssignment["form_owners"];
  /** Likewise. */
  replies?: ReplySettings;
  hours?: WorkingHours | undefined;
}

/** A new inbox that is worked in another tool can get office hours. */
export const asksForHours = (form: ChannelForm) => form.target !== "inbox" && form.replies?.unanswered_waits === "ignore";

const scheduleIdOf = (inbox: string) => `${inbox}-hours`;

const pickEntered = (values: Record<string, string>, names: string[]) =>
  Object.fromEntries(names.flatMap((name) => (values[name]?.trim() ? [[name, values[name].trim()]] : [])));

/** Creates the connector, and its inbox and team if they are new. If the connector is rejected, they are deleted again. */
export async function createChannel(provider: ChannelProvider, entered: ChannelForm, secrets: Record<string, string>): Promise<Connector> {
  const numbers = compactPhoneNumbers(entered.settings.numbers ?? "");
  const form = { ...entered, settings: { ...entered.settings, numbers } };
  const names = credentialNames(provider, form.settings);
  const inbox = form.target === "inbox" ? form.inbox : await createInbox(provider, form);
  const body = {
    name: form.name,
    kind: provider,
    inbox,
    settings: { ...pickEntered(form.settings, [...names.settings, "auth", "provider"]), ...initialSyncMode(entered.settings.provider) },
    secrets: pickEntered(secrets, names.secrets),
  };
  try {
    // A change set cannot include a connector, so this is a separate request.
    const { data } = await createWithUniqueId(form.name, (id) =>
      api.call("PUT /v1/connectors/{id}", { path: { id }, body }, { create: true }),
    );
    await generateVerifyToken(data).catch(() => undefined); // the next step offers a retry and shows the error
    if (provider === "form" && form.target === "inbox") await assignFormsUnlessRouted(inbox).catch(() => undefined); // likewise
    if (form.formOwners && form.target === "inbox")
      await runAction("PATCH /v1/inboxes/{id}", { path: { id: inbox }, body: { assignment: { form_owners: form.formOwners } } });
    if (form.replies && form.target === "inbox")
      await runAction("PATCH /v1/inboxes/{id}", { path: { id: inbox }, body: { assignment: form.replies } });
    if (form.previews && form.target === "inbox")
      await runAction("PATCH /v1/inboxes/{id}", { path: { id: inbox }, body: { previews: true } });
    return data;
  } catch (error) {
    const rejected = error instanceof Refusal || (error instanceof NoAnswer && error.outcome === "rejected");
    if (rejected && form.target !== "inbox") {
      await api.call("DELETE /v1/inboxes/{id}", { path: { id: inbox } });
      if (form.hours && asksForHours(form)) await api.call("DELETE /v1/schedules/{id}", { path: { id: scheduleIdOf(inbox) } });
      if (form.target === "agents") await api.call("DELETE /v1/teams/{id}", { path: { id: inbox } });
    }
    throw error;
  }
}

/** Lets an existing inbox assign its forms. If rules already route them, the next step leaves that choice to the user. */
async function assignFormsUnlessRouted(inbox: string): Promise<void> {
  const { items } = await api.all("GET /v1/rules", {});
  const assignsForms = inboxes.value.get(inbox)?.assignment.forms === "assign";
  if (canAssignForms() && !assignsForms && !items.some((rule) => isFormRuleOf(inbox, rule))) await assignForms(inbox);
}

/** Creates the inbox and returns its id, which a new team shares. */
function createInbox(provider: ChannelProvider, form: ChannelForm): Promise<string> {
  const { name, settings, target, team, agents, previews, country, formOwners } = form;
  const { kind, address: setting = "" } = channels[provider];
  const address = settings[setting]?.split(",")[0]?.trim() || null;
  const channel = { kind: address?.startsWith("whatsapp:") ? "whatsapp" : kind, address: address?.replace(/^whatsapp:/, "") ?? null };
  const hours = asksForHours(form) ? form.hours : undefined;
  return createWithUniqueId(name, async (id) => {
    const assignment = {
      team: target === "team" ? team : id,
      ...(formOwners && { form_owners: formOwners }),
      ...form.replies,
      ...(hours && { hours: scheduleIdOf(id) }),
    };
    const inbox = { name, channel, assignment, ...(previews && { previews }), ...(country && { phone_region: country }) };
    const changes: Calls["POST /v1/changes"]["body"]["changes"] = [
      { method: "PUT", path: `/v1/inboxes/${id}`, body: inbox, if_match: "0" },
    ];
    if (hours)
      changes.unshift({
        method: "PUT",
        path: `/v1/schedules/${scheduleIdOf(id)}`,
        body: { name, zone: hours.zone, weekly: [{ days: workingDays[hours.days], from: hours.from, to: hours.to }] },
        if_match: "0",
      });
    if (target === "agents")
      changes.unshift({
        method: "PUT",
        path: `/v1/teams/${id}`,
        body: { name, members: agents.map((agent) => ({ agent })) },
        if_match: "0",
      });
    await api.call("POST /v1/changes", { body: { changes } });
    return id;
  });
}
