import { useState } from "preact/hooks";
import { CreateButton, FieldError } from "../../components/CreateButton";
import { InlineLabel, Select } from "../../components/formControls";
import { api, liveNode } from "../../data/api";
import { createWithUniqueId } from "../../data/createResource";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { EventTypeSelect, InboxFilter, TeamFilter, type WebhookFilter } from "./eventFilters";
import { storeSecret } from "./newSecret";
import { hasUrlSecret, readyTemplates, templateNames } from "./webhookTemplates";

/** The form that creates a webhook. It includes the filters, so that no unwanted event is ever sent. */
export function NewWebhook() {
  const texts = t.connections.out;
  const [url, setUrl] = useState("");
  const [filter, setFilter] = useState<WebhookFilter>({ types: [], inbox: null, team: null });
  const set = (change: Partial<WebhookFilter>) => setFilter({ ...filter, ...change });
  const [templateId, setTemplateId] = useState("");
  const [token, setToken] = useState("");
  const [urlSecret, setUrlSecret] = useState("");
  const template = readyTemplates[templateId];
  const selectTemplate = (id: string) => {
    const next = readyTemplates[id];
    setTemplateId(id);
    setToken("");
    if (next?.url || url === template?.url) setUrl(next?.url ?? "");
    set({ types: next?.types ?? [] });
  };
  const create = async (name: string) => {
    const body = {
      ...(template && { ...template, body: JSON.stringify(template.body, null, 2).replaceAll("CONSOLE_URL", liveNode.value) }),
      ...(template?.secret_headers && { secret_header_values: { Authorization: `Bearer ${token.trim().replace(/^Bearer /, "")}` } }),
      ...(hasUrlSecret(url) && { url_secret: urlSecret.trim() }),
      name,
      url: url.trim(),
      ...filter,
    };
    const { data } = await createWithUniqueId(name, (id) => api.call("PUT /v1/webhooks/{id}", { path: { id }, body }, { create: true }));
    storeSecret(`webhooks/${data.id}`, data.secret);
    location.hash = routeUrl("connections", "out", data.id);
  };
  return (
    <CreateButton name={texts.create} field={texts.name} create={create}>
      {(fieldErrors) => (
        <>
          <InlineLabel name={texts.template}>
            <Select value={templateId} options={{ "": texts.noTemplate, ...templateNames }} onSelect={selectTemplate} />
            <FieldError text={fieldErrors["/body"]} />
          </InlineLabel>
          {template && <p class="small soft">{texts.templateHints[templateId]}</p>}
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
          {hasUrlSecret(url) && (
            <SecretField name={texts.fields.url_secret} value={urlSecret} onInput={setUrlSecret} error={fieldErrors["/url_secret"]} />
          )}
          {template?.secret_headers && (
            <SecretField name={texts.token} value={token} onInput={setToken} error={fieldErrors["/secret_header_values"]} />
          )}
          <div class="choice">
            <span aria-hidden="true">{texts.fields.types}</span>
            <EventTypeSelect filter={filter} onChange={set} />
            <FieldError text={fieldErrors["/types"]} />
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

interface SecretFieldProps {
  name: string;
  value: string;
  error: string | undefined;
  onInput: (value: string) => void;
}

function SecretField({ name, value, error, onInput }: SecretFieldProps) {
  return (
    <label>
      {name}
      <input type="password" autoComplete="new-password" required value={value} onInput={(event) => onInput(event.currentTarget.value)} />
      <FieldError text={error} />
    </label>
  );
}
