import { useRef, useState } from "preact/hooks";
import { NotFound } from "../../components/NotFound";
import { SearchField } from "../../components/SearchField";
import { api, currentAgentId, currentUser } from "../../data/api";
import { myOffers } from "../../data/attention";
import {
  type ConversationFilter,
  conversationsUrl,
  fromViewFilter,
  parseFilter,
  toApiQuery,
  withSearch,
} from "../../data/conversationFilter";
import { dependsOnContacts, listFilterTopics, listThrottleMs, needsPolling, useConversationCount } from "../../data/counts";
import { formatError } from "../../data/draft";
import { useLive } from "../../data/live";
import { usePages } from "../../data/pages";
import { onlyContacts } from "../../data/topics";
import { Loading } from "../../shell/Frame";
import { openRoute, replaceRoute, routeParams } from "../../shell/route";
import { t } from "../../texts";
import { AgentPicker } from "./AgentPicker";
import { BulkBar } from "./BulkBar";
import { BulkDialog } from "./BulkDialog";
import type { BulkAction } from "./bulk";
import { ConversationTable } from "./ConversationTable";
import { DetailPane } from "./DetailPane";
import { ExportButton } from "./ExportButton";
import { Filters } from "./Filters";
import { MyTeams } from "./MyTeams";
import { describeRotationPositions } from "./rotationPositions";
import { useSelection } from "./selection";
import { toListQuery } from "./sortOrder";
import { Tabs } from "./Tabs";
import { SavedViews } from "./Views";

/** The list of conversations. The URL holds the open conversation, the search text, and the filter or the id of a saved view. */
export function Conversations({ rest: [openId = ""] }: { rest: string[] }) {
  const views = useLive("views", async (freshness) => (await api.all("GET /v1/views", { query: freshness })).items, ["view.*", "team.*"]);
  const { view: id, q = "", ...args } = routeParams.value;
  const view = views.value?.find((view) => view.id === id);
  const onlyView = id && !Object.keys(args).length;
  if (onlyView && !views.value && !views.error) return <Loading title={t.lists.title} />;
  if (onlyView && !view) return <NotFound key={id} backLink={["conversations", t.lists.title]} text={t.inbox.noView} />;
  const filter = onlyView && view ? fromViewFilter(view) : parseFilter(args);
  const set = (change: ConversationFilter) => openRoute(conversationsUrl({ ...filter, ...change, view: view?.id, q }));
  const search = (text: string) => replaceRoute(conversationsUrl({ ...routeParams.value, select: undefined, q: text }));
  const needsAgent = filter.assignee === "me" && !currentAgentId() && !currentUser.value?.controlled;
  return (
    <div class={openId ? "list-screen conversation-screen with-pane" : "list-screen conversation-screen"} tabIndex={-1} data-shortcut-area>
      <header class="head">
        <h1>{t.lists.title}</h1>
        <Tabs filter={view ? undefined : filter} />
        <p class="soft small grow positions">{describeRotationPositions(currentAgentId(), myOffers.value)}</p>
        {currentAgentId() && <MyTeams />}
        <SavedViews views={views.value ?? []} view={view} filter={filter} />
      </header>
      {needsAgent ? (
        <AgentPicker />
      ) : (
        <>
          <Filters filter={filter} onChange={set}>
            <SearchField name={t.workspace.search} value={q} onChange={search} />
          </Filters>
          <MatchingConversations filter={withSearch(filter, q)} openId={openId} onChange={set} />
        </>
      )}
    </div>
  );
}

interface ListProps {
  filter: ConversationFilter;
  /** The conversation in the detail pane, or "". */
  openId: string;
  onChange: (change: ConversationFilter) => void;
}

const LoadFailure = ({ error }: { error: unknown }) => (
  <p class="empty" role="alert">
    {t.lists.failed} {formatError(error)}
  </p>
);

/** Nobody waits for a row in the list of closed conversations, which is long and changes all day. */
const closedThrottleMs = 10_000;

function MatchingConversations({ filter, openId, onChange }: ListProps) {
  const queryKey = JSON.stringify(filter);
  const shownContacts = useRef<string[] | undefined>(undefined);
  const found = usePages(
    queryKey,
    async (token, freshness) => {
      const query = { ...toListQuery(filter), limit: 200, ...freshness, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/conversations", { query })).data;
    },
    {
      topics: () => [...listFilterTopics(filter), "contact:*"],
      isRelevant: onlyContacts(() => shownContacts.current),
      isPolled: needsPolling(filter),
    },
    filter.status === "closed" ? closedThrottleMs : listThrottleMs,
  );
  const rows = found.value?.rows ?? [];
  const more = found.value?.more ?? false;
  const count = useConversationCount(more ? filter : undefined);
  shownContacts.current = dependsOnContacts(filter) ? undefined : found.value?.rows.map((row) => row.contact);
  const selection = useSelection(JSON.stringify(toApiQuery(filter)), rows, routeParams.value.select === "all");
  const [action, setAction] = useState<BulkAction>();
  const total = found.value && !more ? { count: rows.length, exact: true } : count;
  return (
    <>
      <div class="row small dim list-count">
        <p>{total && t.lists.conversations(total.count, total.exact)}</p>
        {rows.length > 0 && <ExportButton filter={filter} />}
      </div>
      <BulkBar selection={selection} total={total} start={setAction} />
      <div class="split">
        <div class="list-column">
          <ConversationTable
            key={queryKey}
            rows={rows}
            more={more}
            openId={openId}
            onVisibleRange={found.look}
            selection={selection}
            filter={filter}
            onChange={onChange}
          />
          {found.value && !more && !rows.length && <p class="empty">{emptyText(filter)}</p>}
          {!found.value && found.error && <LoadFailure error={found.error} />}
        </div>
        {openId && <DetailPane id={openId} rows={rows} total={total} filter={filter} />}
        {action && <BulkDialog action={action} selection={selection} total={total} filter={filter} done={() => setAction(undefined)} />}
      </div>
    </>
  );
}

function emptyText({ status, assignee, follower, sort: _, ...others }: ConversationFilter): string {
  if (status !== "open" || Object.keys(others).length) return t.lists.empty;
  if (assignee === "me" && !follower) return t.inbox.empty.mine;
  return follower === "me" && !assignee ? t.inbox.empty.following : t.lists.empty;
}
