import type { Webhook } from "../../../client/rondo";
import { CopyableText } from "../../components/CopyableText";
import { Interpolate } from "../../components/Interpolate";
import { Timestamp } from "../../components/time";
import { api } from "../../data/api";
import { formatError } from "../../data/draft";
import { showToast } from "../../shell/toast";
import { t } from "../../texts";
import { getNewSecret, storeSecret } from "./newSecret";

/** Shows a new signing secret once, and how long the previous one is still used. */
export function WebhookSecret({ webhook }: { webhook: Webhook }) {
  const texts = t.connections.out;
  const secret = getNewSecret(`webhooks/${webhook.id}`);
  const until = webhook.secrets.find((tokenTimes) => tokenTimes.until)?.until;
  return (
    <section class="secret" role="status">
      {secret && (
        <>
          <p>{texts.secret}</p>
          <CopyableText name={texts.copySecret} text={secret} />
        </>
      )}
      {until && (
        <p class="soft">
          <Interpolate text={texts.two} values={{ time: <Timestamp time={until} /> }} />
        </p>
      )}
    </section>
  );
}

/** The button that rotates the signing secret. */
export function RotateSecretButton({ id, reload }: { id: string; reload: () => void }) {
  const texts = t.connections.out;
  const exchange = async () => {
    try {
      const { data } = await api.call("POST /v1/webhooks/{id}/exchange", { path: { id }, body: {} });
      storeSecret(`webhooks/${id}`, data.secret);
      showToast(texts.secretRotated);
    } catch (error) {
      showToast(formatError(error));
    }
    reload();
  };
  return (
    <button type="button" class="button" onClick={exchange}>
      {texts.rotateSecret}
    </button>
  );
}
