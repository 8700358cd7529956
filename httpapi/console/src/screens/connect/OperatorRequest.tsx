import { CopyableText } from "../../components/CopyableText";
import { t } from "../../texts";

/** Says why the user needs their operator, with a request that can be forwarded as it is. */
export function OperatorRequest({ reason, request }: { reason: string; request: string }) {
  return (
    <div class="operator-request">
      <p>
        {reason} {t.connect.operator.ask}
      </p>
      <CopyableText name={t.connect.operator.copy} text={request} />
    </div>
  );
}
