import { Select, SettingRow, Switch } from "../../components/formControls";
import { compareNames, ParticipantPicker } from "../../components/ParticipantPicker";
import { agents, inboxes, teams } from "../../data/directory";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { canFormsIgnoreOwners } from "../inboxes/FormRoutingNotice";
import { PhoneCountryField } from "../inboxes/PhoneCountryField";
import { WorkedElsewhereField } from "../inboxes/WorkedElsewhereField";
import { asksForHours, type ChannelForm } from "./createChannel";
import { WorkingHoursFields } from "./WorkingHoursFields";

interface Props {
  form: ChannelForm;
  set: (change: Partial<ChannelForm>) => void;
  isWebForm: boolean;
}

/** Chooses who answers the new channel, and its name. */
export function AnswerFields({ form, set, isWebForm }: Props) {
  const texts = t.connect;
  const offered = { team: teams.value.size > 0, agents: true, inbox: inboxes.value.size > 0 };
  const { target } = form;
  const existingInbox = target === "inbox" ? inboxes.value.get(form.inbox) : undefined;
  return (
    <>
      <fieldset class="modes" aria-label={texts.whoAnswers}>
        {(["team", "agents", "inbox"] as const)
          .filter((option) => offered[option])
          .map((option) => (
            <label key={option} class="mode">
              <input type="radio" name="target" checked={target === option} onChange={() => set({ target: option })} />
              <b>{texts.targets[option].name}</b>
              <span class="soft">{texts.targets[option].description}</span>
            </label>
          ))}
      </fieldset>
      {target === "agents" ? (
        <p class="row wrap">
          <ParticipantPicker
            name={texts.agents}
            empty={texts.selectAgents}
            selected={form.agents.map((agent) => ({ agent, group: null }))}
            onSelect={({ agent }, on) =>
              set({ agents: on && agent ? [...form.agents, agent] : form.agents.filter((other) => other !== agent) })
            }
            agentsOnly
          />
          {!agents.value.size && (
            <a class="link" href={routeUrl("people")}>
              {texts.addAgents}
            </a>
          )}
        </p>
      ) : (
        <label>
          {target === "team" ? t.inboxes.fields.team : t.connections.in.inbox}
          <select required value={form[target]} onChange={(event) => set({ [target]: event.currentTarget.value })}>
            <option value="">{t.rules.choose}</option>
            {[...(target === "team" ? teams : inboxes).value.values()]
              .sort((a, b) => compareNames(a.name, b.name))
              .map(({ id, name }) => (
                <option key={id} value={id}>
                  {name}
                </option>
              ))}
          </select>
        </label>
      )}
      {target === "team" && teams.value.get(form.team)?.members.length === 0 && (
        <p role="status">
          <span class="late">{texts.emptyTeam}</span>{" "}
          <a class="link" href={routeUrl("teams", form.team)}>
            {t.teams.add}
          </a>
        </p>
      )}
      <label>
        {texts.name}
        <input type="text" required maxLength={200} value={form.name} onInput={(event) => set({ name: event.currentTarget.value })} />
      </label>
      {isWebForm && canFormsIgnoreOwners() && (
        <div>
          <SettingRow name={t.inboxes.fields.form_owners} hint={t.inboxes.hints.form_owners}>
            <Select
              value={form.formOwners ?? existingInbox?.assignment.form_owners ?? "use"}
              options={t.inboxes.options.form_owners}
              onSelect={(formOwners) => set({ formOwners })}
            />
          </SettingRow>
          <WorkedElsewhereField value={form.replies ?? existingInbox?.assignment} onSelect={(replies) => set({ replies })} />
          {asksForHours(form) && <WorkingHoursFields value={form.hours} onChange={(hours) => set({ hours })} />}
        </div>
      )}
      {isWebForm && target !== "inbox" && (
        <div>
          <PhoneCountryField value={form.country} onSelect={(country) => set({ country })} />
        </div>
      )}
      {!isWebForm && !existingInbox?.previews && (
        <div>
          <SettingRow name={t.requests.fields.previews} hint={t.requests.previewsHint}>
            <Switch checked={form.previews} onChange={(previews) => set({ previews })} />
          </SettingRow>
        </div>
      )}
    </>
  );
}
