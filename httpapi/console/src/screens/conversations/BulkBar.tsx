import type { ComponentChildren } from "preact";
import { newKey } from "../../../client/rondo";
import { AgentSearch } from "../../components/AgentSearch";
import { Menu } from "../../components/Menu";
import { hasPermission } from "../../data/api";
import { agentName, teamName } from "../../data/directory";
import { describeRequest } from "../../data/requestDescription";
import { interpolate, t } from "../../texts";
import { canMarkJunk, JunkPrompt } from "../timeline/Junk";
import { priorityLabel, priorityOptions } from "../timeline/priority";
import { buildTransferRequest, TeamSearch } from "../timeline/TransferMenu";
import type { BulkAction } from "./bulk";
import { type Selection, selectionSize, type Total } from "./selection";

export const canUseBulkActions = () => ["conversations.assign", "conversations.tag", "conversations.close"].some(hasPermission);

const actions = {
  assign: (agent: string): BulkAction => ({
    title: interpolate(t.lists.bulk.titles.assign, { agent: agentName(agent) }),
    request: ({ id }, expected) => describeRequest("PUT /v1/conversations/{id}/assignee", { path: { id }, body: { agent, ...expected } }),
    moves: true,
  }),
  transfer: (team: string): BulkAction => ({
    title: interpolate(t.lists.bulk.titles.transfer, { team: teamName(team) }),
    request: (row, expected) => describeRequest(...buildTransferRequest(row, team, expected)),
    moves: true,
    keyPrefix: "bulk-",
  }),
  requeue: (): BulkAction => ({
    title: t.lists.bulk.requeue,
    request: ({ id }, body) => describeRequest("POST /v1/conversations/{id}/requeue", { path: { id }, body }),
    moves: true,
  }),
  tag: (tag: string, adds: boolean): BulkAction => ({
    title: interpolate(t.lists.bulk.titles[adds ? "tag" : "untag"], { tag }),
    request: ({ id }) => describeRequest(`${adds ? "PUT" : "DELETE"} /v1/conversations/{id}/tags/{tag}`, { path: { id, tag } }),
  }),
  priority: (priority: string): BulkAction => ({
    title: interpolate(t.lists.bulk.titles.priority, { priority: priorityLabel(Number(priority)) }),
    request: ({ id }) => describeRequest("PUT /v1/conversations/{id}/priority", { path: { id }, body: { priority: Number(priority) } }),
  }),
  close: (): BulkAction => ({
    title: t.lists.bulk.titles.close,
    request: ({ id }) => describeRequest("POST /v1/conversations/{id}/close", { path: { id } }),
  }),
  junk: (block: boolean, action = newKey()): BulkAction => ({
    title: block ? t.junk.titleAndBlock : t.junk.confirm,
    request: ({ id }) => describeRequest("PUT /v1/conversations/{id}/junk", { path: { id }, body: { block, action } }),
    clears: true,
    undo: actions.notJunk(),
  }),
  notJunk: (): BulkAction => ({
    title: t.junk.undo,
    request: ({ id }) => describeRequest("DELETE /v1/conversations/{id}/junk", { path: { id } }),
    clears: true,
    restores: true,
  }),
};

type StartBulkAction = (action: BulkAction) => void;

interface Props {
  selection: Selection;
  total: Total | undefined;
  start: StartBulkAction;
}

/** The actions on the selected rows. The bar appears below the list, so that the rows do not move. */
export function BulkBar({ selection, total, start }: Props) {
  const size = selectionSize(selection, total);
  const texts = t.lists;
  const some = size.count > 0;
  const shared = new Set(selection.rows.map((row) => row.team));
  return (
    <div class={some ? "bulk-bar" : "unseen"}>
      <p aria-live="polite">{some && <b>{texts.selected(size.count, size.exact)}</b>}</p>
      {some && total && size.count < total.count && (
        <button type="button" class="link" onClick={() => selection.select("all")}>
          {texts.selectMatching(total.count, total.exact)}
        </button>
      )}
      {some && (
        <>
          <button type="button" class="link" onClick={() => selection.select([])}>
            {texts.deselect}
          </button>
          <BulkActions
            start={start}
            team={shared.size === 1 ? ([...shared][0] ?? null) : null}
            isJunk={selection.rows.length > 0 && selection.rows.every((row) => row.junk)}
          />
        </>
      )}
    </div>
  );
}

/** `team` is the team of the selected rows, if they share one. Its members are suggested first. */
function BulkActions({ start, team, isJunk }: { start: StartBulkAction; team: string | null; isJunk: boolean }) {
  const texts = t.lists.bulk;
  const menu = (name: string, content: (start: StartBulkAction) => ComponentChildren) => (
    <Menu name={name} button={name}>
      {(close) =>
        content((action) => {
          close();
          start(action);
        })
      }
    </Menu>
  );
  const assigns = hasPermission("conversations.assign");
  return (
    <div class="row end">
      {assigns && menu(texts.assign, (goTo) => <AgentSearch team={team} onSelect={(agent) => goTo(actions.assign(agent))} />)}
      {assigns && menu(t.actions.transfer, (goTo) => <TeamSearch onSelect={(team) => goTo(actions.transfer(team))} />)}
      {assigns && (
        <button type="button" class="button" onClick={() => start(actions.requeue())}>
          {texts.requeue}
        </button>
      )}
      {hasPermission("conversations.tag") && menu(texts.tag, (goTo) => <TagForm start={goTo} />)}
      {assigns &&
        menu(texts.priority, (goTo) =>
          priorityOptions().map(([value, label]) => (
            <button key={value} type="button" onClick={() => goTo(actions.priority(value))}>
              {label}
            </button>
          )),
        )}
      {canMarkJunk() && isJunk && (
        <button type="button" class="button" onClick={() => start(actions.notJunk())}>
          {t.junk.undo}
        </button>
      )}
      {canMarkJunk() && !isJunk && (
        <Menu name={t.leads.junk} button={t.leads.junk}>
          {(close) => <JunkPrompt onClose={close} onConfirm={(block) => start(actions.junk(block))} />}
        </Menu>
      )}
      {hasPermission("conversations.close") && (
        <button type="button" class="button" onClick={() => start(actions.close())}>
          {t.actions.close}
        </button>
      )}
    </div>
  );
}

function TagForm({ start }: { start: StartBulkAction }) {
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const tag = String(new FormData(event.currentTarget as HTMLFormElement).get("tag"));
    start(actions.tag(tag, event.submitter?.getAttribute("name") !== "remove"));
  };
  return (
    <form class="menu-form" onSubmit={submit}>
      <label>
        {t.lists.filter.tag}
        <input name="tag" required maxLength={64} pattern="[A-Za-z0-9+.:@_\-]+" title={t.details.idRule} />
      </label>
      <button type="submit" class="button main">
        {t.details.addTag}
      </button>
      <button type="submit" class="button" name="remove">
        {t.lists.bulk.untag}
      </button>
    </form>
  );
}
