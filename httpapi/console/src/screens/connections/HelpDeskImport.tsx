import type { Import } from "../../../client/rondo";
import { ConfirmAllButton } from "../../components/ConfirmAllButton";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { toSentence } from "../../data/errors";
import { usePolled } from "../../data/poll";
import { interpolate, t } from "../../texts";
import { Diagnostic } from "./Diagnostic";

const pollIntervalMs = 3_000;

/** Imports the help desk's open conversations with their assignees. */
export function HelpDeskImport({ connector, backlog }: { connector: string; backlog: number }) {
  const texts = t.connections.desk;
  const path = { id: connector };
  const { value, reload } = usePolled(async () => (await api.call("GET /v1/connectors/{id}/import", { path })).data, pollIntervalMs);
  const begin = async (dry: boolean, shareOut = false) => {
    await runAction("POST /v1/connectors/{id}/import", { path, body: { dry_run: dry, ...(shareOut && { share_out: true }) } });
    reload();
  };
  if (!value || !hasPermission("connectors.write")) return null;
  return (
    <>
      <h3>{texts.import}</h3>
      <p class="soft">{texts.takeOverHint}</p>
      <p class="row wrap deeds">
        <button type="button" class="button" aria-disabled={value.running} onClick={() => value.running || void begin(true)}>
          {texts.count}
        </button>
        <button type="button" class="button" aria-disabled={value.running} onClick={() => value.running || void begin(false)}>
          {texts.startImport}
        </button>
      </p>
      {backlog > 0 && (
        <p class="row wrap deeds">
          {interpolate(texts.backlog, { count: backlog.toLocaleString(t.language) })}
          <ConfirmAllButton name={texts.assignBacklog} run={() => value.running || void begin(false, true)} />
        </p>
      )}
      <div role="status">{value.began_at && <ImportResult result={value} />}</div>
    </>
  );
}

/** Shows the result of an import or its preview. */
function ImportResult({ result: { running, dry_run: dry, found, counts, detail, desk_fails: fails } }: { result: Import }) {
  const texts = t.connections.desk;
  const parts = (["opened", "given", "kept", "left", "refused"] as const).flatMap((fate) =>
    counts[fate] ? [texts.outcomes[fate](counts[fate])] : [],
  );
  return (
    <>
      <p>
        {running ? texts.importing : dry ? texts.previewOnly : texts.imported} {texts.found(found)}
        {parts.length > 0 && ` ${toSentence(t.list(parts))}`}
      </p>
      {(fails || detail) && (
        <p class="small soft">
          <Diagnostic reason="import_incomplete" detail={fails ?? detail} />
        </p>
      )}
    </>
  );
}
