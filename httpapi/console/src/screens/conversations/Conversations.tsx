import { useState } from "preact/hooks";
import { NotFound } from "../../components/NotFound";
import { api } from "../../data/api";
import {
  type ConversationFilter,
  conversationsUrl,
  fromViewFilter,
  parseFilter,
  toApiQuery,
  toSortQuery,
} from "../../data/conversationFilter";
import { affectsConversations, listThrottleMs, useConversationCount } from "../../data/counts";
import { formatError } from "../../data/draft";
import { useLive } from "../../data/live";
import { usePages } from "../../data/pages";
import { Loading } from "../../shell/Frame";
import { routeParams } from "../../shell/route";
import { t } from "../../texts";
import { BulkBar } from "./BulkBar";
import { BulkDialog } from "./BulkDialog";
import type { BulkAction } from "./bulk";
import { ConversationTable } from "./ConversationTable";
import { Filters } from "./Filters";
import { useSelection } from "./selection";
import { SavedViews, Shortcuts } from "./Views";

/** The list of conversations. The URL holds its filter, or only the id of a saved view. */
export function Conversations() {
  const views = useLive(
    "views",
    async (freshness) => (await api.all("GET /v1/views", { query: freshness })).items,
    (event) => /^(view|team)\./.test(event.type),
  );
  const { view: id, ...args } = routeParams.value;
  const view = views.value?.find((view) => view.id === id);
  const onlyView = id && !Object.keys(args).length;
  if (onlyView && !views.value && !views.error) return <Loading title={t.lists.title} />;
  if (onlyView && !view) return <NotFound key={id} backLink={["conversations", t.lists.title]} text={t.inbox.noView} />;
  const filter = onlyView && view ? fromViewFilter(view) : parseFilter(args);
  const set = (change: ConversationFilter) => {
    location.hash = conversationsUrl({ ...filter, ...change, view: view?.id });
  };
  return (
    <div class="list-screen">
      <header class="head">
        <h1>{t.lists.title}</h1>
        <SavedViews views={views.value ?? []} view={view} filter={filter} />
      </header>
      <Shortcuts filter={view ? undefined : filter} />
      <Filters filter={filter} onChange={set} />
      <MatchingConversations filter={filter} onChange={set} />
    </div>
  );
}

function MatchingConversations({ filter, onChange }: { filter: ConversationFilter; onChange: (change: ConversationFilter) => void }) {
  const queryKey = JSON.stringify(filter);
  const found = usePages(
    queryKey,
    async (token, freshness) => {
      const query = { ...toApiQuery(filter), ...toSortQuery(filter), limit: 200, ...freshness, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/conversations", { query })).data;
    },
    affectsConversations,
    listThrottleMs,
  );
  const count = useConversationCount(filter);
  const rows = found.value?.rows ?? [];
  const more = found.value?.more ?? false;
  const selection = useSelection(JSON.stringify(toApiQuery(filter)), rows, routeParams.value.select === "all");
  const [action, setAction] = useState<BulkAction>();
  const total = found.value && !more ? { count: rows.length, exact: true } : count;
  return (
    <>
      <BulkBar selection={selection} total={total} start={setAction} />
      <ConversationTable
        key={queryKey}
        rows={rows}
        more={more}
        onVisibleRange={found.look}
        selection={selection}
        filter={filter}
        onChange={onChange}
      />
      {found.value && !more && !rows.length && <p class="empty">{t.lists.empty}</p>}
      {!found.value && found.error && (
        <p class="empty" role="alert">
          {t.lists.failed} {formatError(found.error)}
        </p>
      )}
      {action && <BulkDialog action={action} selection={selection} total={total} filter={filter} done={() => setAction(undefined)} />}
    </>
  );
}
