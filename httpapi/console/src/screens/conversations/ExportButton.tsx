import { useState } from "preact/hooks";
import type { Conversation } from "../../../client/rondo";
import { saveCsv } from "../../components/CsvExportButton";
import { api, hasPermission } from "../../data/api";
import type { ConversationFilter } from "../../data/conversationFilter";
import { agentName, inboxName, teamName } from "../../data/directory";
import { formatError } from "../../data/draft";
import { showToast } from "../../shell/toast";
import { t } from "../../texts";
import { priorityLabel } from "../timeline/priority";
import { describeState, lastActivity } from "../timeline/state";
import { toListQuery } from "./sortOrder";

/** The most conversations for which the API returns customers in one request. */
const pageSize = 200;

async function fetchCustomerNames(rows: Conversation[]): Promise<Map<string, string | null>> {
  if (!rows.length || !hasPermission("contacts.read")) return new Map();
  const { items } = (await api.call("GET /v1/customers", { query: { conversations: rows.map(({ id }) => id).join(",") } })).data;
  return new Map(items.map((customer) => [customer.conversation, customer.name ?? customer.address ?? customer.contact]));
}

/** Formats a local time in the form that spreadsheets read as a date. */
function formatSheetTime(iso: string | null | undefined): string {
  if (!iso) return "";
  const date = new Date(iso);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace("T", " ");
}

/** Reads all matching conversations, including those that are not loaded, as rows of cells under a header. */
async function fetchTable(filter: ConversationFilter): Promise<string[][]> {
  const { columns, filter: names } = t.lists;
  const { customer, status, assignee, team, priority, deadline, activity } = columns;
  const header = [customer, names.inbox, t.details.tags, status, assignee, team, priority, deadline, activity, t.workspace.opened, "ID"];
  const table = new Map<string, string[]>(); // by id, because a row that moves can be on two pages
  let token: string | null = null;
  do {
    const query: ReturnType<typeof toListQuery> = { ...toListQuery(filter), limit: pageSize, ...(token && { page_token: token }) };
    const { items, next_page_token } = (await api.call("GET /v1/conversations", { query })).data;
    const customers = await fetchCustomerNames(items);
    for (const row of items)
      table.set(row.id, [
        customers.get(row.id) ?? row.id,
        inboxName(row.inbox),
        row.tags.join(" "),
        describeState(row),
        agentName(row.assignee),
        teamName(row.team),
        priorityLabel(row.priority),
        ...[row.service_level?.deadline, lastActivity(row), row.opened_at].map(formatSheetTime),
        row.id,
      ]);
    token = next_page_token;
  } while (token);
  return [header, ...table.values()];
}

/** Downloads the list as a CSV file. */
export function ExportButton({ filter }: { filter: ConversationFilter }) {
  const [busy, setBusy] = useState(false);
  const run = async () => {
    setBusy(true);
    try {
      saveCsv(`conversations-${formatSheetTime(new Date().toISOString()).slice(0, 10)}`, await fetchTable(filter));
    } catch (error) {
      showToast(`${t.workspace.exportFailed} ${formatError(error)}`);
    }
    setBusy(false);
  };
  return (
    <button type="button" class="link small end" disabled={busy} onClick={run}>
      {busy ? t.workspace.exporting : t.workspace.export}
    </button>
  );
}
