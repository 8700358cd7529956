import { useState } from "preact/hooks";
import { api, self } from "../../data/api";
import { make } from "../../data/make";
import { Create, Fault } from "../../parts/Create";
import { Named } from "../../parts/settings";
import { at } from "../../shell/route";
import { t } from "../../texts";
import { keepSecret } from "./shownOnce";
import { OfInbox, OfTeam, Types, type Wanted } from "./Wanted";

/** The form that creates a webhook. It includes the filters, so that no unwanted event is ever sent. */
export function NewWebhook() {
  const words = t.connections.out;
  const [url, setUrl] = useState("");
  const upgraded = (self.value?.semantics ?? 0) >= 10; // an unfinished upgrade rejects these defaults
  const [wanted, setWanted] = useState<Wanted>({ types: upgraded ? ["assignment.changed"] : [], inbox: null, team: null });
  const set = (change: Partial<Wanted>) => setWanted({ ...wanted, ...change });
  const create = async (name: string) => {
    const body = { name, url: url.trim(), ...(upgraded && { content_type: "application/json" as const }), ...wanted };
    const { data } = await make(name, (id) => api.call("PUT /v1/webhooks/{id}", { path: { id }, body }, { create: true }));
    keepSecret(`webhooks/${data.id}`, data.secret);
    location.hash = at("connections", "out", data.id);
  };
  return (
    <Create name={words.create} field={words.name} create={create}>
      {(faults) => (
        <>
          <label>
            {words.url}
            <input
              type="text"
              inputMode="url"
              required
              placeholder="https://"
              value={url}
              onInput={(event) => setUrl(event.currentTarget.value)}
            />
            <Fault text={faults["/url"]} />
          </label>
          <div class="choice">
            <span aria-hidden="true">{words.fields.types}</span>
            <Types wanted={wanted} set={set} />
          </div>
          <Named name={words.fields.inbox}>
            <OfInbox wanted={wanted} set={set} />
            <Fault text={faults["/inbox"]} />
          </Named>
          <Named name={words.fields.team}>
            <OfTeam wanted={wanted} set={set} />
            <Fault text={faults["/team"]} />
          </Named>
        </>
      )}
    </Create>
  );
}
