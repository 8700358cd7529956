import { useContext, useState } from "preact/hooks";
import type { Conversation, Given, Team } from "../../../client/rondo";
import { AgentChoices, findAgents } from "../../components/AgentSearch";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { MenuSearch } from "../../components/MenuSearch";
import { MiniRing } from "../../components/MiniRing";
import { compareNames } from "../../components/ParticipantPicker";
import { runAction } from "../../data/actions";
import { currentAgentId, currentUser, hasPermission, isUpgradedTo } from "../../data/api";
import { describeAssignment, toastForChange } from "../../data/conversationChange";
import { rings, teamName, teams } from "../../data/directory";
import { matchesSearch } from "../../data/search";
import { canUndoDecision, undoDecision } from "../../data/undo";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { assignManually } from "./Assignee";
import { OnHandledContext } from "./handled";
import { addDraftedNote, useNoteDraft } from "./Notes";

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
  const requeues = row.team === team && (row.assignee ? !reassign : row.assignment.state === "held" || row.assignment.state === "external");
  if (requeues) return ["POST /v1/conversations/{id}/requeue", { path, body: expected }];
  return ["PUT /v1/conversations/{id}/team", { path, body: { team, ...expected, ...(reassign && { reassign }) } }];
}

async function transferToTeam(row: Conversation, team: string): Promise<boolean> {
  if (!(await addDraftedNote(row.id))) return false;
  const successMessage = team === row.team ? t.lists.requeued : interpolate(t.actions.transferred, { team: teamName(team) });
  const supervises = canUndoDecision(team);
  return runAction(...buildTransferRequest(row, team), {
    successMessage: (response) =>
      toastForChange(
        row,
        response.conversation ? `${successMessage} ${describeAssignment(response.conversation)}` : successMessage,
      )(response),
    ...((supervises || isUpgradedTo(17)) && {
      undo: ({ decision }) => decision && undoDecision(decision, supervises ? undefined : () => showToast(t.workspace.tooLateToUndo)),
    }),
  });
}

/** Transfers a conversation to a team, or to an agent without using a turn. */
export function TransferMenu({ row }: { row: Conversation }) {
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
      {(close) => <TransferTargets row={row} onClose={close} />}
    </Menu>
  );
}

/** One field searches teams and agents, so that a name can be typed as soon as the menu opens. */
function TransferTargets({ row, onClose }: { row: Conversation; onClose: () => void }) {
  const onHandled = useContext(OnHandledContext);
  const [text, setText] = useState("");
  const [note, setNote] = useNoteDraft(row.id);
  const advance = (done: boolean) => done && onHandled(row, "transfer");
  const toTeam = (team: string) => {
    onClose();
    void transferToTeam(row, team).then(advance);
  };
  const toAgent = (agent: string) => {
    onClose();
    void assignManually(row, agent).then((done) => advance(done && agent !== currentAgentId()));
  };
  const [found, people] = [findTeams(text), findAgents(text, { except: row.assignee, team: row.team })];
  const takeFirst = () => (found[0] ? toTeam(found[0].id) : people[0] && toAgent(people[0].id));
  return (
    <div class="transfer-targets">
      <MenuSearch name={t.workspace.findTarget} text={text} onInput={setText} onEnter={takeFirst} />
      {hasPermission("conversations.note") && (
        <textarea
          dir="auto"
          rows={2}
          maxLength={2000}
          aria-label={t.workspace.transferNote}
          placeholder={t.workspace.transferNote}
          value={note}
          onInput={(event) => setNote(event.currentTarget.value)}
        />
      )}
      {found.length > 0 && (
        <>
          <p class="small dim">{t.actions.toTeam}</p>
          <TeamChoices found={found} onSelect={toTeam} />
        </>
      )}
      {people.length > 0 && (
        <>
          <p class="small dim">{t.actions.toAgent}</p>
          <AgentChoices people={people} team={row.team} onSelect={toAgent} />
        </>
      )}
      {!found.length && !people.length && <p class="small dim">{t.search.count(0)}</p>}
    </div>
  );
}

const findTeams = (text: string) =>
  [...teams.value.values()].filter((team) => matchesSearch(team.name, text.trim())).sort((a, b) => compareNames(a.name, b.name));

const searchThreshold = 8;

/** The list of teams, with a search field if it is long. */
export function TeamSearch({ onSelect }: { onSelect: (team: string) => void }) {
  const [text, setText] = useState("");
  const found = findTeams(text);
  return (
    <>
      {teams.value.size > searchThreshold && (
        <MenuSearch name={t.lists.findTeam} text={text} onInput={setText} onEnter={() => found[0] && onSelect(found[0].id)} />
      )}
      <TeamChoices found={found} onSelect={onSelect} />
    </>
  );
}

const TeamChoices = ({ found, onSelect }: { found: Team[]; onSelect: (team: string) => void }) => (
  <div class="choices teams">
    {found.map((team) => (
      <button key={team.id} type="button" onClick={() => onSelect(team.id)}>
        <MiniRing ring={rings.value.get(team.id)} size={18} />
        <bdi class="cut grow">{team.name}</bdi>
      </button>
    ))}
  </div>
);
