import type { Connector } from "../../../client/rondo";
import { Interpolate } from "../../components/Interpolate";
import { ElapsedTime } from "../../components/time";
import { t } from "../../texts";
import { TechnicalDetail } from "./Diagnostic";
import { PollingStatus } from "./Mailbox";

interface Props {
  connector: Connector;
  /** Whether to include how to fix a rejection. */
  full?: boolean;
}

/** Shows a connector's last delivery and its rejected deliveries. */
export function ConnectorStatus({ connector: { last_event_at: last, refusals, polling }, full = false }: Props) {
  if (polling) return <PollingStatus polling={polling} last={last} full={full} />;
  const texts = t.connections.in;
  const { last_at: refused, count, reason, detail } = refusals;
  const cure = texts.cures[reason ?? ""];
  const mended = !!refused && !!last && last > refused;
  return (
    <>
      <span class={last ? "soft" : "dim"}>
        {last ? <Interpolate text={texts.last} values={{ time: <ElapsedTime at={last} /> }} /> : texts.never}
      </span>
      {refused && (
        <p class={`refused small ${mended ? "dim" : ""}`}>
          <span class={mended ? "" : "late"}>
            <Interpolate text={texts.rejected(count)} values={{ time: <ElapsedTime at={refused} /> }} /> {texts.why[reason ?? ""]}
          </span>{" "}
          {mended && texts.fine}
          {full && !mended && (cure ? <span class="hint">{cure}</span> : <TechnicalDetail detail={detail} />)}
        </p>
      )}
    </>
  );
}
