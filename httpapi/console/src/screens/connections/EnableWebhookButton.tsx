import type { Webhook } from "../../../client/rondo";
import { runAction } from "../../data/actions";
import { t } from "../../texts";

/** The button that enables a disabled webhook. */
export function EnableWebhookButton({ webhook: { id }, reload }: { webhook: Webhook; reload: () => void }) {
  const texts = t.connections.out;
  const enable = async () => {
    await runAction("PATCH /v1/webhooks/{id}", { path: { id }, body: { off: false } }, { successMessage: texts.isOn });
    reload();
  };
  return (
    <p class="row">
      <button type="button" class="button main" onClick={enable}>
        {texts.turnOn}
      </button>
    </p>
  );
}
