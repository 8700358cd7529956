import { useContext, useState } from "preact/hooks";
import type { Conversation, Given } from "../../../client/rondo";
import { AgentSearch } from "../../components/AgentSearch";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { MiniRing } from "../../components/MiniRing";
import { compareNames } from "../../components/ParticipantPicker";
import { runAction } from "../../data/actions";
import { currentAgentId, currentUser } from "../../data/api";
import { describeAssignment, toastForChange } from "../../data/conversationChange";
import { rings, teamName, teams } from "../../data/directory";
import { matchesSearch } from "../../data/search";
import { canUndoDecision, undoDecision } from "../../data/undo";
import { interpolate, t } from "../../texts";
import { assignManually } from "./Assignee";
import { OnHandledContext } from "./handled";

type Transfer = "PUT /v1/conversations/{id}/team" | "POST /v1/conversations/{id}/requeue";

/**
 * Returns the request that gives a conversation to the next agent of a team, even if its assignee is a member. Before feature
 * level 7 a transfer cannot do that, so a conversation is requeued in its own team.
 */
export function buildTransferRequest(
  row: Conversation,
  team: string,
  expected: { if_assignee?: string | null } = {},
): [Transfer, Given<Transfer>] {
  const path = { id: row.id };
  const reassign = (currentUser.value?.semantics ?? 0) >= 7;
  const requeues = row.team === team && (row.assignee ? !reassign : row.assignment.state === "held");
  if (requeues) return ["POST /v1/conversations/{id}/requeue", { path, body: expected }];
  return ["PUT /v1/conversations/{id}/team", { path, body: { team, ...expected, ...(reassign && { reassign }) } }];
}

function transferToTeam(row: Conversation, team: string): Promise<boolean> {
  const successMessage = team === row.team ? t.lists.requeued : interpolate(t.actions.transferred, { team: teamName(team) });
  return runAction(...buildTransferRequest(row, team), {
    successMessage: (response) =>
      toastForChange(
        row,
        response.conversation ? `${successMessage} ${describeAssignment(response.conversation)}` : successMessage,
      )(response),
    ...(canUndoDecision(team) && { undo: ({ decision }) => decision && undoDecision(decision) }),
  });
}

/** Transfers a conversation to a team, or to an agent without using a turn. */
export function TransferMenu({ row }: { row: Conversation }) {
  const onHandled = useContext(OnHandledContext);
  const advance = (done: boolean) => done && onHandled(row, "transfer");
  return (
    <Menu
      name={t.actions.transfer}
      hotkey="p"
      button={
        <>
          <Icon name="transfer" />
          {t.actions.transfer} <kbd>P</kbd>
        </>
      }
    >
      {(close) => (
        <>
          <p class="small dim">{t.actions.toTeam}</p>
          <TeamSearch
            onSelect={(team) => {
              close();
              void transferToTeam(row, team).then(advance);
            }}
          />
          <hr />
          <p class="small dim">{t.actions.toAgent}</p>
          <AgentSearch
            except={row.assignee}
            team={row.team}
            onSelect={(agent) => {
              close();
              void assignManually(row, agent).then((done) => advance(done && agent !== currentAgentId()));
            }}
          />
        </>
      )}
    </Menu>
  );
}

const searchThreshold = 8;

/** The list of teams, with a search field if it is long. */
export function TeamSearch({ onSelect }: { onSelect: (team: string) => void }) {
  const [text, setText] = useState("");
  const found = [...teams.value.values()].filter((team) => matchesSearch(team.name, text)).sort((a, b) => compareNames(a.name, b.name));
  return (
    <>
      {teams.value.size > searchThreshold && (
        <input
          aria-label={t.lists.findTeam}
          placeholder={t.lists.findTeam}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      )}
      <div class="choices teams">
        {found.map((team) => (
          <button key={team.id} type="button" onClick={() => onSelect(team.id)}>
            <MiniRing ring={rings.value.get(team.id)} size={18} />
            <bdi class="cut grow">{team.name}</bdi>
          </button>
        ))}
      </div>
    </>
  );
}
