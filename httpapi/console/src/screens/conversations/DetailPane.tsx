import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { Conversation as Row } from "../../../client/rondo";
import { Icon } from "../../components/Icon";
import { type ConversationFilter, conversationsUrl } from "../../data/conversationFilter";
import { loadCustomerName } from "../../data/customers";
import { announce } from "../../shell/alerts";
import { route, routeParams } from "../../shell/route";
import { useShortcuts } from "../../shell/shortcuts";
import { interpolate, t } from "../../texts";
import { Conversation } from "../timeline/Conversation";
import { type OnHandled, OnHandledContext } from "../timeline/handled";
import type { Total } from "./selection";

/** Builds the URL of the current list with a conversation open or, without an id, with none. */
export const paneUrl = (id?: string) => conversationsUrl(routeParams.value, id);

/** Replaces the history entry, so that Back leads to the list however many conversations the user has passed. */
const show = (row: Row | undefined) => location.replace(paneUrl(row?.id));

/** How many of the following rows mark the place of the open conversation. */
const maxSuccessors = 20;

interface Props {
  id: string;
  rows: Row[];
  total: Total | undefined;
  filter: ConversationFilter;
}

/** The open conversation beside its list. Closing or snoozing it opens the next one. */
export function DetailPane({ id, rows, total, filter }: Props) {
  const index = rows.findIndex((row) => row.id === id);
  // A conversation that leaves the list, or that a reply moves within it, keeps its place between the rows that were its neighbours.
  const place = useRef(0);
  const successors = useRef<string[]>([]);
  const listed = rows[index];
  const whenOpened = useRef(listed);
  if (whenOpened.current?.id !== id) whenOpened.current = listed;
  const isInPlace = listed && listed.last_outbound_at === whenOpened.current?.last_outbound_at;
  if (isInPlace) successors.current = rows.slice(index + 1, index + 1 + maxSuccessors).map((row) => row.id);
  const found = isInPlace ? index : rows.findIndex((row) => successors.current.includes(row.id));
  if (found >= 0) place.current = found;
  const previous = rows.findLast((row, at) => at < place.current && row.id !== id);
  const next = rows.find((row, at) => at >= place.current && row.id !== id);

  // The list is reloaded after a delay, so it may still hold conversations that are done, as they were before or after the action.
  const handled = useRef(new Map<string, Row>());
  const latestRows = useRef(rows);
  latestRows.current = rows;
  const advance: OnHandled = (done, action) => {
    if (action === "undo") {
      handled.current.delete(done.id);
      if (route.value[0] === "conversations") location[route.value[1] ? "replace" : "assign"](paneUrl(done.id));
      return;
    }
    if (action === "transfer" && !filter.assignee) return;
    handled.current.set(done.id, done);
    if (route.value[0] !== "conversations" || route.value[1] !== done.id) return; // the user has moved on
    const remains = (row: Row) => {
      const was = handled.current.get(row.id);
      const isBack = was && row.revision > was.revision && row.status === was.status && row.assignee === was.assignee;
      return row.id !== done.id && (!was || isBack);
    };
    const [before, after] = [latestRows.current.slice(0, place.current), latestRows.current.slice(place.current)];
    show(after.find(remains) ?? before.findLast(remains));
  };

  useShortcuts({ j: () => next && show(next), k: () => previous && show(previous), Escape: () => show(undefined) });
  const pane = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    pane.current?.scrollTo(0, 0);
    if (!document.activeElement?.closest(".pane-bar, dialog")) pane.current?.focus({ preventScroll: true });
  }, [id]);

  useEffect(() => {
    void loadCustomerName(id).then((customer) => route.value[1] === id && announce(interpolate(t.workspace.showing, { customer })));
  }, [id]);

  const step = (row: Row | undefined, icon: "up" | "down", name: string) => (
    <button type="button" class="button icon-only" aria-label={name} title={name} disabled={!row} onClick={() => show(row)}>
      <Icon name={icon} />
    </button>
  );
  return (
    <section ref={pane} class="pane" tabIndex={-1} data-shortcut-area aria-label={t.details.conversation}>
      <div class="row pane-bar">
        <a class="link soft" href={paneUrl()}>
          {t.inbox.back}
        </a>
        <span class="small dim end">
          {index >= 0 && total && t.workspace.position(t.lists.number(index + 1), t.lists.number(total.count, total.exact))}
        </span>
        {step(previous, "up", t.workspace.previous)}
        {step(next, "down", t.workspace.next)}
      </div>
      <OnHandledContext.Provider value={advance}>
        <Conversation key={id} id={id} listed={listed} />
      </OnHandledContext.Provider>
    </section>
  );
}
