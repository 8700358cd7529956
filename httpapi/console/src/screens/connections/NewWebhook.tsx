import { useState } from "preact/hooks";
import { CreateButton, FieldError } from "../../components/CreateButton";
import { InlineLabel } from "../../components/formControls";
import { api, currentUser } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { EventTypeSelect, InboxFilter, TeamFilter, type WebhookFilter } from "./eventFilters";
import { storeSecret } from "./newSecret";

/** The form that creates a webhook. It includes the filters, so that no unwanted event is ever sent. */
export function NewWebhook() {
  const texts = t.connections.out;
  const [url, setUrl] = useState("");
  const upgraded = (currentUser.value?.semantics ?? 0) >= 10; // an unfinished upgrade rejects these defaults
  const [filter, setFilter] = useState<WebhookFilter>({ types: upgraded ? ["assignment.changed"] : [], inbox: null, team: null });
  const set = (change: Partial<WebhookFilter>) => setFilter({ ...filter, ...change });
  const create = async (name: string) => {
    const body = { name, url: url.trim(), ...(upgraded && { content_type: "application/json" as const }), ...filter };
    const { data } = await createWithUniqueId(name, (id) => api.call("PUT /v1/webhooks/{id}", { path: { id }, body }, { create: true }));
    storeSecret(`webhooks/${data.id}`, data.secret);
    location.hash = routeUrl("connections", "out", data.id);
  };
  return (
    <CreateButton name={texts.create} field={texts.name} create={create}>
      {(fieldErrors) => (
        <>
          <label>
            {texts.url}
            <input
              type="text"
              inputMode="url"
              required
              placeholder="https://"
              value={url}
              onInput={(event) => setUrl(event.currentTarget.value)}
            />
            <FieldError text={fieldErrors["/url"]} />
          </label>
          <div class="choice">
            <span aria-hidden="true">{texts.fields.types}</span>
            <EventTypeSelect filter={filter} onChange={set} />
          </div>
          <InlineLabel name={texts.fields.inbox}>
            <InboxFilter filter={filter} onChange={set} />
            <FieldError text={fieldErrors["/inbox"]} />
          </InlineLabel>
          <InlineLabel name={texts.fields.team}>
            <TeamFilter filter={filter} onChange={set} />
            <FieldError text={fieldErrors["/team"]} />
          </InlineLabel>
        </>
      )}
    </CreateButton>
  );
}
