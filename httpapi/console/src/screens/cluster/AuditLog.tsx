import { useEffect, useRef, useState } from "preact/hooks";
import type { AuditEntry } from "../../../client/rondo";
import { InlineLabel, Select } from "../../components/formControls";
import { Timestamp } from "../../components/time";
import { customerName } from "../../data/customers";
import { actorName, agents, inboxes, teams } from "../../data/directory";
import { formatError } from "../../data/draft";
import { interpolate, t } from "../../texts";
import { type AuditFilters, type AuditPage, fetchAuditPage } from "./auditLines";

/** The audit log, merged from all nodes. */
export function AuditLog() {
  const texts = t.cluster.audit;
  const [filters, setFilters] = useState<AuditFilters>({ actor: "", outcome: "any" });
  const [read, setRead] = useState<AuditPage>();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const expected = useRef(filters);
  const loadMore = async (from: AuditPage | undefined) => {
    expected.current = filters;
    setBusy(true);
    setError("");
    try {
      const next = await fetchAuditPage(filters, from?.before ?? "");
      if (expected.current !== filters) return; // the filters changed during the request
      setRead({ ...next, lines: [...(from?.lines ?? []), ...next.lines] });
    } catch (error) {
      setError(formatError(error));
    }
    setBusy(false);
  };
  useEffect(() => void loadMore(undefined), [filters]);
  const people = Object.fromEntries([...agents.value.values()].map(({ id, name }) => [`agent:${id}`, name]));
  return (
    <div class="access">
      <p class="soft">{texts.description}</p>
      <div class="row wrap filters">
        <InlineLabel name={texts.who}>
          <Select
            value={filters.actor}
            options={{ "": texts.anybody, ...people }}
            onSelect={(actor) => setFilters({ ...filters, actor })}
          />
        </InlineLabel>
        <InlineLabel name={texts.outcome}>
          <Select value={filters.outcome} options={texts.outcomes} onSelect={(outcome) => setFilters({ ...filters, outcome })} />
        </InlineLabel>
      </div>
      {read && read.silent.length > 0 && <p>{interpolate(texts.unreachable, { nodes: t.list(read.silent) })}</p>}
      <ol class="audit">
        {read?.lines.map((line) => (
          <AuditRow key={line.node + line.time} line={line} />
        ))}
      </ol>
      <p class="wrong" role="alert">
        {error}
      </p>
      {read && !read.before && <p class="soft">{texts.none}</p>}
      {read?.before && (
        <button type="button" class="button" aria-disabled={busy} onClick={() => !busy && loadMore(read)}>
          {texts.more}
        </button>
      )}
    </div>
  );
}

function AuditRow({ line }: { line: AuditEntry }) {
  const { time, actor, via, address, node, outcome, code } = line;
  const texts = t.cluster.audit;
  return (
    <li>
      <Timestamp time={time} class="dim" />
      <span>
        <b>{actorName(actor)}</b> <span title={`${line.method} ${expandRoute(line).join("/")}`}>{describeAuditedRequest(line)}</span>
        {outcome !== "done" && (
          <span class="late">
            {" "}
            {texts.outcomes[outcome]} ({code})
          </span>
        )}
      </span>
      <span class="small dim">
        {[via !== "asserted" && (via === "owner" ? texts.owner : via), interpolate(texts.from, { address, node })]
          .filter(Boolean)
          .join(", ")}
      </span>
    </li>
  );
}

/** Returns the segments of the request's path after /v1. */
const expandRoute = ({ route, ids = {} }: AuditEntry) =>
  route
    .replace(/^\/v1\//, "")
    .split("/")
    .map((part) => part.replace(/^\{(.*)\}$/, (all, name) => ids[name] ?? all));

/** Names the resource at a path, by its id if its name is unknown. A part without a text of its own follows in brackets. */
function nameResource([collection = "", id = "", ...rest]: string[]): string {
  const { resources, areas } = t.cluster.audit;
  const withPart = (text: string, part: string[]) => (part.length ? `${text} (${part.join(" ").replaceAll("-", " ")})` : text);
  const exact = resources[[collection, ...rest].join("/")];
  const text = exact ?? resources[collection];
  if (!text || !id) return withPart(areas[collection] ?? collection.replaceAll("-", " "), id ? [id, ...rest] : []);
  const rows = ({ agents, teams, inboxes } as Record<string, typeof agents | typeof teams | typeof inboxes>)[collection];
  const name = collection === "conversations" ? customerName(id) : rows?.value.get(id)?.name;
  return withPart(interpolate(text, { name: name && name !== "…" ? name : id }), exact ? [] : rest);
}

/** Describes a request from its method and route. */
function describeAuditedRequest(line: AuditEntry): string {
  const { method, outcome } = line;
  const parts = expandRoute(line);
  const action = method === "POST" && parts.length > 1 ? (parts.pop() ?? "") : "";
  if (outcome !== "done") return interpolate(t.cluster.audit.attempted, { method, what: nameResource(expandRoute(line)) });
  const texts = t.cluster.audit.did;
  return interpolate(texts[action] ?? texts[action || method !== "POST" ? method : "PUT"] ?? method, {
    what: nameResource(parts),
    deed: action,
  });
}
