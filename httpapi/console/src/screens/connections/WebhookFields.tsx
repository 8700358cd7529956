import type { Webhook } from "../../../client/rondo";
import type { Draft } from "../../data/draft";
import { Select, Setting, SettingButton, Switch } from "../../parts/settings";
import { t } from "../../texts";
import { OfInbox, OfTeam, Types } from "./Wanted";

export const formOf = ({ name, url, types, inbox, team, off, include_details, content_type, header_name }: Webhook) => ({
  name,
  url,
  types,
  inbox,
  team,
  off,
  include_details,
  content_type,
  header_name,
  header_value: "", // never returned; empty keeps the stored value
});

const contentTypes = { "application/json": "application/json", "application/cloudevents+json": "application/cloudevents+json" };

export type WebhookForm = ReturnType<typeof formOf>;

/** A webhook's URL, filters and request options. */
export function WebhookFields({ draft: { form, set, faults } }: { draft: Draft<WebhookForm> }) {
  const words = t.connections.out;
  return (
    <>
      <Setting name={words.fields.url} fault={faults["/url"]}>
        <input type="text" inputMode="url" value={form.url} onInput={(event) => set({ url: event.currentTarget.value })} />
      </Setting>
      <SettingButton name={words.fields.types} hint={words.typesHint} fault={faults["/types"]}>
        <Types wanted={form} set={set} />
      </SettingButton>
      <Setting name={words.fields.inbox} fault={faults["/inbox"]}>
        <OfInbox wanted={form} set={set} />
      </Setting>
      <Setting name={words.fields.team} fault={faults["/team"]}>
        <OfTeam wanted={form} set={set} />
      </Setting>
      <Setting name={words.fields.include_details} hint={words.detailsHint} fault={faults["/include_details"]}>
        <Switch on={form.include_details} turn={(on) => set({ include_details: on })} />
      </Setting>
      <Setting name={words.fields.content_type} fault={faults["/content_type"]}>
        <Select value={form.content_type} options={contentTypes} choose={(type) => set({ content_type: type })} />
      </Setting>
      <Setting name={words.fields.header_name} hint={words.headerHint} fault={faults["/header_name"]}>
        <input
          type="text"
          placeholder="X-Api-Key"
          value={form.header_name ?? ""}
          onInput={(event) => set({ header_name: event.currentTarget.value || null })}
        />
      </Setting>
      {form.header_name && (
        <Setting name={words.fields.header_value} hint={words.valueHint} fault={faults["/header_value"]}>
          <input
            type="password"
            autoComplete="new-password"
            value={form.header_value}
            onInput={(event) => set({ header_value: event.currentTarget.value })}
          />
        </Setting>
      )}
      <Setting name={words.fields.off} hint={words.offHint}>
        <Switch on={!form.off} turn={(on) => set({ off: !on })} />
      </Setting>
    </>
  );
}
