import { useState } from "preact/hooks";
import type { Team } from "../../../client/rondo";
import { focusBlocker } from "../../components/entry/blockers";
import { NumberField, Select, SettingRow } from "../../components/formControls";
import { runAction } from "../../data/actions";
import { agentName, rings } from "../../data/directory";
import { useTextDraft } from "../../data/textDraft";
import { interpolate, t } from "../../texts";

/** Credits or debits turns, and lists the pending corrections. Changes apply immediately, without saving. */
export function TurnAdjustments({ team, member = "" }: { team: Team; member: string | undefined }) {
  const [selected, setSelected] = useState(member);
  const [turns, setTurns] = useState(1);
  const [reason, setReason] = useTextDraft(`turns reason ${team.id}`);
  const members = rings.value.get(team.id)?.members ?? [];
  const agent = (members.find((member) => member.agent === selected) ?? members[0])?.agent;
  if (!agent) return <p class="soft">{t.teams.empty}</p>;
  const texts = t.quotas.adjust;
  const send = async (what: "credit" | "skip", done: string) => {
    if (focusBlocker(document.querySelector("main"))) return;
    const args = { path: { id: team.id }, body: { agent, turns, reason: reason.trim() } };
    if (await runAction(`POST /v1/teams/{id}/rotation/${what}`, args, { successMessage: interpolate(done, { agent: agentName(agent) }) }))
      setReason("");
  };
  return (
    <section>
      <h2>{texts.title}</h2>
      <p class="soft">{texts.description}</p>
      <SettingRow name={texts.agent}>
        <Select
          value={agent}
          options={Object.fromEntries(members.map((member) => [member.agent, agentName(member.agent)]))}
          onSelect={setSelected}
        />
      </SettingRow>
      <SettingRow name={texts.turns}>
        <NumberField value={turns} onChange={(n) => setTurns(n ?? 1)} min={1} max={100} />
      </SettingRow>
      <SettingRow name={texts.reason}>
        <input type="text" value={reason} maxLength={200} onInput={(event) => setReason(event.currentTarget.value)} />
      </SettingRow>
      <p class="add">
        <button type="button" class="button" onClick={() => send("credit", texts.credited)}>
          {texts.credit}
        </button>
        <button type="button" class="button" onClick={() => send("skip", texts.debited)}>
          {texts.debit}
        </button>
      </p>
      <ul class="rows">
        {members.flatMap(({ agent, credited, skips }) => [
          credited > 0 && (
            <PendingAdjustment key={`+${agent}`} team={team.id} agent={agent} kind="credit" label={t.quotas.credited(credited)} />
          ),
          skips > 0 && <PendingAdjustment key={`-${agent}`} team={team.id} agent={agent} kind="skip" label={t.quotas.skips(skips)} />,
        ])}
      </ul>
    </section>
  );
}

function PendingAdjustment({ team, agent, kind, label }: { team: string; agent: string; kind: "credit" | "skip"; label: string }) {
  const texts = t.quotas.adjust;
  const cancel = () =>
    runAction(`DELETE /v1/teams/{id}/rotation/${kind}/{agent}`, { path: { id: team, agent } }, { successMessage: texts.cancelled });
  return (
    <li class="row">
      <span class="grow">
        <b>{agentName(agent)}</b> {label}
      </span>
      <button
        type="button"
        class="button plain"
        aria-label={interpolate(texts.cancelOf, { agent: agentName(agent), what: label })}
        onClick={cancel}
      >
        {texts.cancel}
      </button>
    </li>
  );
}
