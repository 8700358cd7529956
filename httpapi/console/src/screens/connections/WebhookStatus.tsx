import type { Webhook } from "../../../client/rondo";
import { Interpolate } from "../../components/Interpolate";
import { ElapsedTime } from "../../components/time";
import { t } from "../../texts";

/** Shows a webhook's delivery status and problems. */
export function WebhookStatus({ webhook: { off_because: off, deliveries, warnings } }: { webhook: Webhook }) {
  const texts = t.connections.out;
  const { last_delivered_at: last, failing_since: failing, waiting, waiting_exact: exact, given_up: dead, missed } = deliveries;
  const problems = [
    dead > 0 && texts.abandoned(dead),
    missed > 0 && texts.missed(missed),
    ...warnings.map((warning) => texts.warnings[warning.code] ?? `${warning.detail}.`),
  ];
  return (
    <>
      <span class={off || failing ? "late" : last ? "soft" : "dim"}>
        {off && (texts.offBecause[off] ?? off)}
        {!off && failing && <Interpolate text={texts.failing} values={{ time: <ElapsedTime at={failing} /> }} />}
        {!off && !failing && (last ? <Interpolate text={texts.on} values={{ time: <ElapsedTime at={last} /> }} /> : texts.quiet)}
      </span>
      {waiting > 0 && <span>{texts.waits(waiting, exact)}</span>}
      {problems.some(Boolean) && <p class="refused small late">{problems.filter(Boolean).join(" ")}</p>}
    </>
  );
}
