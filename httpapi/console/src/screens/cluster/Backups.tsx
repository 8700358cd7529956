import { type Backup, Refusal } from "../../../client/rondo";
import { api, hasPermission, liveNode } from "../../data/api";
import { formatError } from "../../data/draft";
import { usePolled } from "../../data/poll";
import { t } from "../../texts";
import { formatBytes } from "../../texts/sizes";
import { formatClockTime, formatFullTime } from "../../texts/times";
import { SnapshotDownload } from "./SnapshotDownload";

/** Each request lists the destinations, which can be remote buckets. */
const pollIntervalMs = 60_000;

/** Returns the backups, newest first, or null if no destination is configured. */
async function fetchBackups(): Promise<Backup[] | null> {
  try {
    return (await api.call("GET /v1/backups", {})).data.items.toReversed();
  } catch (error) {
    if (error instanceof Refusal && error.code === "no_backups") return null;
    throw error;
  }
}

/** The Backups tab: the backups in the destinations of the connected node. */
export function Backups() {
  const texts = t.backups;
  const { value: backups, error } = usePolled(fetchBackups, pollIntervalMs);
  return (
    <section class="backups" aria-label={texts.title}>
      {error !== undefined && (
        <p class="late" role="alert">
          {formatError(error)}
        </p>
      )}
      {backups !== undefined && (
        <p class="soft">
          {backups === null ? texts.notConfigured : backups.length ? texts.about : texts.none}{" "}
          <a class="link" href={`${liveNode.value}/manual/backup-and-restore`}>
            {texts.manual}
          </a>
        </p>
      )}
      {backups && backups.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>{texts.created}</th>
              <th>{texts.file}</th>
              <th class="number">{texts.size}</th>
              <th>{t.agents.status}</th>
            </tr>
          </thead>
          <tbody>
            {backups.map((backup) => (
              <tr key={`${backup.place}/${backup.name}`}>
                <td title={backup.at ? formatFullTime(backup.at) : undefined}>{backup.at ? formatClockTime(backup.at) : "–"}</td>
                <td>
                  {backup.name}
                  <div class="small dim">{backup.place}</div>
                </td>
                <td class="number">{formatBytes(backup.bytes)}</td>
                <td>
                  {backup.verified ? texts.verified : <span class="late">{texts.unverified}</span>}
                  <div class="small dim">{backup.encrypted ? texts.encrypted : texts.unencrypted}</div>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {hasPermission("cluster.snapshot") && <SnapshotDownload />}
    </section>
  );
}
