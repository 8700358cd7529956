import { interpolate, t } from "../../texts";

/** Describes why a delivery failed. */
export function describeDeliveryFailure({ reason, status }: { reason: string | null; status: number | null }): string {
  const texts = t.connections.out.reasons;
  return interpolate(texts[reason ?? "none"] ?? reason ?? "", { status: String(status ?? "") });
}
