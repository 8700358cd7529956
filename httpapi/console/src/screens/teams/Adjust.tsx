import { useState } from "preact/hooks";
import type { Team } from "../../../client/rondo";
import { act } from "../../data/acts";
import { nameOf, rings } from "../../data/directory";
import { NumberField, Select, Setting } from "../../parts/settings";
import { fill, t } from "../../texts";

/** Credits or debits turns, and lists the pending corrections. Changes apply immediately, without saving. */
export function Adjust({ team }: { team: Team }) {
  const [chosen, setChosen] = useState("");
  const [turns, setTurns] = useState(1);
  const [reason, setReason] = useState("");
  const members = rings.value.get(team.id)?.members ?? [];
  const agent = (members.find((one) => one.agent === chosen) ?? members[0])?.agent;
  if (!agent) return null;
  const texts = t.quotas.adjust;
  const send = async (what: "credit" | "skip", done: string) => {
    const given = { path: { id: team.id }, body: { agent, turns, reason: reason.trim() } };
    if (await act(`POST /v1/teams/{id}/rotation/${what}`, given, { done: fill(done, { agent: nameOf(agent) }) })) setReason("");
  };
  return (
    <details class="part">
      <summary>{texts.title}</summary>
      <p class="soft">{texts.about}</p>
      <Setting name={texts.agent}>
        <Select value={agent} options={Object.fromEntries(members.map((one) => [one.agent, nameOf(one.agent)]))} choose={setChosen} />
      </Setting>
      <Setting name={texts.turns}>
        <NumberField value={turns} set={(n) => setTurns(n ?? 1)} least={1} most={100} />
      </Setting>
      <Setting name={texts.reason}>
        <input value={reason} maxLength={200} onInput={(event) => setReason(event.currentTarget.value)} />
      </Setting>
      <p class="row wrap">
        <button type="button" class="button plain" onClick={() => send("credit", texts.credited)}>
          {texts.credit}
        </button>
        <button type="button" class="button plain" onClick={() => send("skip", texts.debited)}>
          {texts.debit}
        </button>
      </p>
      <ul class="rows">
        {members.flatMap(({ agent, credited, skips }) => [
          credited > 0 && <Pending key={`+${agent}`} team={team.id} agent={agent} kind="credit" what={t.quotas.credited(credited)} />,
          skips > 0 && <Pending key={`-${agent}`} team={team.id} agent={agent} kind="skip" what={t.quotas.skips(skips)} />,
        ])}
      </ul>
    </details>
  );
}

function Pending({ team, agent, kind, what }: { team: string; agent: string; kind: "credit" | "skip"; what: string }) {
  const texts = t.quotas.adjust;
  const cancel = () => act(`DELETE /v1/teams/{id}/rotation/${kind}/{agent}`, { path: { id: team, agent } }, { done: texts.cancelled });
  return (
    <li class="row">
      <span class="grow">
        <b>{nameOf(agent)}</b> {what}
      </span>
      <button type="button" class="button plain" aria-label={fill(texts.cancelOf, { agent: nameOf(agent), what })} onClick={cancel}>
        {texts.cancel}
      </button>
    </li>
  );
}
