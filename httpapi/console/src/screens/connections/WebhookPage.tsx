import type { Webhook } from "../../../client/rondo";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { NotFound } from "../../components/NotFound";
import { SaveBar } from "../../components/SaveBar";
import { api, hasPermission } from "../../data/api";
import { useDraft } from "../../data/draft";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { EnableWebhookButton } from "./EnableWebhookButton";
import { FailedDeliveries } from "./FailedDeliveries";
import { useClearSecretOnLeave } from "./newSecret";
import { TestWebhook } from "./TestWebhook";
import { useWebhookPreview } from "./useWebhookPreview";
import { useWebhook } from "./useWebhooks";
import { WebhookFields } from "./WebhookFields";
import { RotateSecretButton, WebhookSecret } from "./WebhookSecret";
import { WebhookStatus } from "./WebhookStatus";
import { toForm, toPatch } from "./webhookForm";

/** A webhook's status, settings and failed deliveries. */
export function WebhookPage({ id }: { id: string }) {
  const { value: webhook, reload } = useWebhook(id);
  useClearSecretOnLeave();
  if (!webhook) return <NotFound backLink={["connections", t.connections.title]} text={t.connections.out.notFound} />;
  return <WebhookDetails webhook={webhook} reload={reload} />;
}

function WebhookDetails({ webhook, reload }: { webhook: Webhook; reload: () => void }) {
  const texts = t.connections.out;
  const path = { id: webhook.id };
  const draft = useDraft({
    subject: `webhooks/${webhook.id}`,
    row: webhook,
    toForm,
    read: async () => (await api.call("GET /v1/webhooks/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/webhooks/{id}", { path, body: toPatch(webhook, form, changed) }),
  });
  const preview = useWebhookPreview(webhook.id, draft, `${webhook.revision} ${webhook.deliveries.delivered > 0}`);
  const allowed = hasPermission("webhooks.write");
  return (
    <div class="connections">
      <header class="head">
        <EditableTitle
          backLink={["connections", t.connections.title]}
          name={draft.form.name}
          onChange={allowed ? (name) => draft.set({ name }) : undefined}
        />
      </header>
      <div class="fares" role="status">
        <WebhookStatus webhook={webhook} />
        {allowed && webhook.off && <EnableWebhookButton webhook={webhook} reload={reload} />}
      </div>
      {allowed && (
        <>
          <WebhookSecret webhook={webhook} />
          <TestWebhook id={webhook.id} draft={draft} realEvent={preview.isCurrent ? preview.value?.event : null}>
            <RotateSecretButton id={webhook.id} reload={reload} />
          </TestWebhook>
        </>
      )}
      <fieldset class="part" disabled={!allowed}>
        <WebhookFields draft={draft} preview={preview} />
        {allowed && (
          <p class="part">
            <DeleteButton
              name={texts.remove}
              question={interpolate(texts.confirmDelete, { name: draft.form.name })}
              operation="DELETE /v1/webhooks/{id}"
              args={{ path }}
              successMessage={interpolate(t.setup.removed, { name: draft.form.name })}
              subject={`webhooks/${webhook.id}`}
              redirectTo={routeUrl("connections")}
            />
          </p>
        )}
        <SaveBar draft={draft} names={texts.fields} successMessage={t.connections.in.saved} />
      </fieldset>
      <FailedDeliveries webhook={webhook} reload={reload} />
    </div>
  );
}
