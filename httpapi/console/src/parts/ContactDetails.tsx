import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Contact, ContactPatch } from "../../client/rondo";
import { act } from "../data/acts";
import { api, may } from "../data/api";
import { contactName } from "../data/contacts";
import { nameOf } from "../data/directory";
import { useLive } from "../data/live";
import { atWith } from "../shell/route";
import { fill, t } from "../texts";
import { AddValue, Chips } from "./Chips";
import "./details.css";
import { FindPerson } from "./FindPerson";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

/** A labelled row of a `dl.details`. */
export const Detail = ({ name, children }: { name: string; children: ComponentChildren }) => (
  <div>
    <dt>
      <bdi>{name}</bdi>
    </dt>
    <dd>{children}</dd>
  </div>
);

const editable = (contact: Contact) => may("contacts.write") && !contact.erased_at;

const patch = ({ id }: Contact, body: ContactPatch) => act("PATCH /v1/contacts/{id}", { path: { id }, body }, { done: t.details.saved });

/** The server replaces the addresses as a whole, so the edit is applied to their latest revision and overwrites no other change. */
async function editAddresses(shown: Contact, edit: (addresses: string[]) => string[]): Promise<boolean> {
  const path = { id: shown.id };
  const { data } = await api.call("GET /v1/contacts/{id}", { path }).catch(() => ({ data: shown }));
  const body = { addresses: edit(data.addresses) };
  return act("PATCH /v1/contacts/{id}", { path, body }, { done: t.details.saved, seen: data.revision });
}

/** A contact's properties. Each change is saved at once. */
export function ContactDetails({ contact }: { contact: Contact }) {
  const { id, addresses, tags, followers } = contact;
  const words = t.details;
  const edits = editable(contact);
  const removeAddress = (gone: string) => editAddresses(contact, (all) => all.filter((one) => one !== gone));
  const untag = (tag: string) => act("DELETE /v1/contacts/{id}/tags/{tag}", { path: { id, tag } });
  const unfollow = (agent: string) => act("DELETE /v1/contacts/{id}/followers/{agent}", { path: { id, agent } });
  const text = (key: "name" | "language" | "region") => (
    <Detail name={words[key]}>
      <Text name={words[key]} value={contact[key] ?? ""} edits={edits} save={(value) => patch(contact, { [key]: value || null })} />
    </Detail>
  );
  return (
    <>
      <dl class="details">
        {text("name")}
        <Detail name={words.addresses}>
          <Chips values={addresses} remove={edits ? removeAddress : undefined}>
            <AddValue name={words.addAddress} add={(address) => editAddresses(contact, (all) => [...all, address])} />
          </Chips>
        </Detail>
        <Detail name={words.owner}>{edits ? <Owner contact={contact} /> : <bdi>{nameOf(contact.owner) || words.noOwner}</bdi>}</Detail>
        <AccountOf contact={contact} />
        <Detail name={words.tags}>
          <Chips values={tags} remove={edits ? untag : undefined}>
            <AddValue name={words.addContactTag} add={(tag) => act("PUT /v1/contacts/{id}/tags/{tag}", { path: { id, tag } })} />
          </Chips>
        </Detail>
        <Detail name={words.followers}>
          <Chips values={followers} label={nameOf} remove={may("contacts.follow") && !contact.erased_at ? unfollow : undefined}>
            <AddFollower contact={contact} />
          </Chips>
        </Detail>
        {text("language")}
        {text("region")}
        {Object.entries(contact.fields).map(([name, value]) => (
          <Detail key={name} name={name}>
            <Text name={name} value={value} edits={edits} save={(next) => patch(contact, { fields: { [name]: next || null } })} />
            {edits && (
              <button
                type="button"
                class="button plain icon-only"
                aria-label={fill(words.remove, { name })}
                onClick={() => patch(contact, { fields: { [name]: null } })}
              >
                <Icon name="close" />
              </button>
            )}
          </Detail>
        ))}
      </dl>
      {edits && <AddField contact={contact} />}
    </>
  );
}

/** The contact's account and its owner, if the contact belongs to one. */
function AccountOf({ contact: { id, revision } }: { contact: Contact }) {
  const found = useLive(
    `account of ${id} ${revision}`,
    async (fresh) => (await api.call("GET /v1/contacts/{id}/account", { path: { id }, query: fresh })).data,
    (event) => event.type.startsWith("account.") || event.type === "agent.removed",
  ).value;
  if (!found?.account) return null;
  const name = <bdi>{found.name ?? found.account}</bdi>;
  return (
    <Detail name={t.accounts.one}>
      {found.saved ? <a href={atWith("contacts", { account: found.account })}>{name}</a> : name}
      {found.owner && <span class="small dim">{fill(t.accounts.ownedBy, { agent: nameOf(found.owner) })}</span>}
    </Detail>
  );
}

/** A text that is saved on Enter or when the field loses the focus. */
function Text({ name, value, edits, save }: { name: string; value: string; edits: boolean; save: (text: string) => unknown }) {
  const [text, setText] = useState(value);
  useEffect(() => setText(value), [value]);
  if (!edits) return value ? <bdi>{value}</bdi> : <span class="dim">{t.details.none}</span>;
  return (
    <input
      class="quiet"
      dir="auto"
      aria-label={name}
      placeholder={t.details.none}
      value={text}
      onInput={(event) => setText(event.currentTarget.value)}
      onChange={(event) => event.currentTarget.value.trim() !== value && save(event.currentTarget.value.trim())}
    />
  );
}

function Owner({ contact }: { contact: Contact }) {
  const [moves, setMoves] = useState(true);
  const words = t.details;
  const given = { path: { id: contact.id }, query: { conversations: moves ? "all" : "none" } } as const;
  const customer = contactName(contact);
  const set = (agent: string) =>
    act("PUT /v1/contacts/{id}/owner", { ...given, body: { agent } }, { done: fill(words.owned, { agent: nameOf(agent), customer }) });
  const remove = () => act("DELETE /v1/contacts/{id}/owner", { ...given, body: {} }, { done: fill(words.disowned, { customer }) });
  const button = (
    <>
      <span class="unseen">{words.owner}: </span>
      <bdi class="cut">{nameOf(contact.owner) || words.noOwner}</bdi>
      <Icon name="down" />
    </>
  );
  return (
    <Menu class="button plain quiet" name={words.owner} button={button}>
      {(close) => (
        <>
          <FindPerson
            except={contact.owner}
            choose={(agent) => {
              close();
              void set(agent);
            }}
          />
          <hr />
          {contact.owner && (
            <button
              type="button"
              onClick={() => {
                close();
                void remove();
              }}
            >
              <Icon name="close" />
              {words.removeOwner}
            </button>
          )}
          <label class="set small">
            {words.moveConversations}
            <input type="checkbox" checked={moves} onChange={(event) => setMoves(event.currentTarget.checked)} />
          </label>
        </>
      )}
    </Menu>
  );
}

function AddFollower({ contact: { id } }: { contact: Contact }) {
  return (
    <Menu class="button plain quiet dim" name={t.details.addAgent} button={t.details.addAgent}>
      {(close) => (
        <FindPerson
          choose={(agent) => {
            close();
            void act("PUT /v1/contacts/{id}/followers/{agent}", { path: { id, agent } });
          }}
        />
      )}
    </Menu>
  );
}

function AddField({ contact }: { contact: Contact }) {
  const words = t.details;
  const submit = async (event: Event, close: () => void) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    if (await patch(contact, { fields: { [String(form.get("field")).trim()]: String(form.get("value")) } })) close();
  };
  const button = (
    <>
      <Icon name="plus" />
      {words.addField}
    </>
  );
  return (
    <Menu class="button plain add-field" name={words.addField} button={button}>
      {(close) => (
        <form class="menu-form" onSubmit={(event) => submit(event, close)}>
          <label>
            {words.fieldName}
            <input name="field" required maxLength={64} pattern="[A-Za-z0-9+.:@_\-]+" title={words.idRule} />
          </label>
          <label>
            {words.fieldValue}
            <input name="value" required maxLength={500} />
          </label>
          <button type="submit" class="button main">
            {t.setup.save}
          </button>
        </form>
      )}
    </Menu>
  );
}
