import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Contact, ContactPatch } from "../../client/rondo";
import { runAction } from "../data/actions";
import { api, hasPermission } from "../data/api";
import { contactName } from "../data/contacts";
import { agentName } from "../data/directory";
import { useLive } from "../data/live";
import { removeOwner, setOwner } from "../data/owner";
import { routeUrlWithParams } from "../shell/route";
import { showToast } from "../shell/toast";
import { interpolate, t } from "../texts";
import { AgentSearch } from "./AgentSearch";
import { AddValueField, Chips } from "./Chips";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

/** A labelled row of a `dl.details`. */
export const DetailRow = ({ name, children }: { name: string; children: ComponentChildren }) => (
  <div>
    <dt>
      <bdi>{name}</bdi>
    </dt>
    <dd>{children}</dd>
  </div>
);

const canEditContact = (contact: Contact) => hasPermission("contacts.write") && !contact.erased_at;

const patchContact = ({ id }: Contact, body: ContactPatch) =>
  runAction("PATCH /v1/contacts/{id}", { path: { id }, body }, { successMessage: t.details.saved });

/** The server replaces the addresses as a whole, so the edit is applied to their latest revision and overwrites no other change. */
async function editAddresses(shown: Contact, edit: (addresses: string[]) => string[]): Promise<boolean> {
  const path = { id: shown.id };
  const { data } = await api.call("GET /v1/contacts/{id}", { path }).catch(() => ({ data: shown }));
  const body = { addresses: edit(data.addresses) };
  return runAction("PATCH /v1/contacts/{id}", { path, body }, { successMessage: t.details.saved, seenRevision: data.revision });
}

/** The API takes any text, because a channel may use one as an id. Of typed addresses, only a phone number can have spaces. */
const isPlausibleAddress = (text: string) => !/\s/.test(text) || /^[^\s\d]*[\d\s()./+-]+$/.test(text);

/** Looks for the address's holder first, because the API's rejection outlives an erasure, and so cannot name them. */
async function addAddress(contact: Contact, address: string): Promise<boolean> {
  if (!isPlausibleAddress(address)) {
    showToast(t.details.notAnAddress);
    return false;
  }
  const found = await api.call("GET /v1/contacts", { query: { address } }).catch(() => undefined);
  const holder = found?.data.items.find(({ id }) => id !== contact.id);
  if (!holder) return editAddresses(contact, (all) => [...all, address]);
  showToast(interpolate(t.details.addressTaken, { name: contactName(holder) }));
  return false;
}

/** A contact's properties. Each change is saved at once. */
export function ContactDetails({ contact }: { contact: Contact }) {
  const { id, addresses, tags, followers } = contact;
  const texts = t.details;
  const edits = canEditContact(contact);
  const removeAddress = (removed: string) => editAddresses(contact, (all) => all.filter((item) => item !== removed));
  const untag = (tag: string) => runAction("DELETE /v1/contacts/{id}/tags/{tag}", { path: { id, tag } });
  const unfollow = (agent: string) => runAction("DELETE /v1/contacts/{id}/followers/{agent}", { path: { id, agent } });
  const text = (key: "name" | "language" | "region") => (
    <DetailRow name={texts[key]}>
      <InlineTextField
        name={texts[key]}
        value={contact[key] ?? ""}
        editable={edits}
        save={(value) => patchContact(contact, { [key]: value || null })}
      />
    </DetailRow>
  );
  return (
    <>
      <dl class="details">
        {text("name")}
        <DetailRow name={texts.addresses}>
          <Chips values={addresses} linked onRemove={edits ? removeAddress : undefined}>
            <AddValueField name={texts.addAddress} add={(address) => addAddress(contact, address)} />
          </Chips>
        </DetailRow>
        <DetailRow name={texts.owner}>
          {edits ? <OwnerPicker contact={contact} /> : <bdi>{agentName(contact.owner) || texts.noOwner}</bdi>}
        </DetailRow>
        <ContactAccount contact={contact} />
        <DetailRow name={texts.tags}>
          <Chips values={tags} onRemove={edits ? untag : undefined}>
            <AddValueField name={texts.addContactTag} add={(tag) => runAction("PUT /v1/contacts/{id}/tags/{tag}", { path: { id, tag } })} />
          </Chips>
        </DetailRow>
        <DetailRow name={texts.followers}>
          <Chips
            values={followers}
            label={agentName}
            onRemove={hasPermission("contacts.follow") && !contact.erased_at ? unfollow : undefined}
          >
            <AddFollower contact={contact} />
          </Chips>
        </DetailRow>
        {text("language")}
        {text("region")}
        {Object.entries(contact.fields).map(([name, value]) => (
          <DetailRow key={name} name={name}>
            <InlineTextField
              name={name}
              value={value}
              editable={edits}
              save={(next) => patchContact(contact, { fields: { [name]: next || null } })}
            />
            {edits && (
              <button
                type="button"
                class="button plain icon-only"
                aria-label={interpolate(texts.remove, { name })}
                onClick={() => patchContact(contact, { fields: { [name]: null } })}
              >
                <Icon name="close" />
              </button>
            )}
          </DetailRow>
        ))}
      </dl>
      {edits && <AddCustomField contact={contact} />}
    </>
  );
}

/** The contact's account and its owner, if the contact belongs to one. */
function ContactAccount({ contact: { id, revision } }: { contact: Contact }) {
  const found = useLive(
    `account of ${id} ${revision}`,
    async (freshness) => (await api.call("GET /v1/contacts/{id}/account", { path: { id }, query: freshness })).data,
    ["account.*", "agent.removed"],
  ).value;
  if (!found?.account) return null;
  const name = <bdi>{found.name ?? found.account}</bdi>;
  return (
    <DetailRow name={t.accounts.one}>
      {found.saved ? <a href={routeUrlWithParams("contacts", { account: found.account })}>{name}</a> : name}
      {found.owner && <span class="small dim">&nbsp;{interpolate(t.accounts.ownedBy, { agent: agentName(found.owner) })}</span>}
    </DetailRow>
  );
}

/** A text that is saved on Enter or when the field loses the focus. */
function InlineTextField({
  name,
  value,
  editable,
  save,
}: {
  name: string;
  value: string;
  editable: boolean;
  save: (text: string) => unknown;
}) {
  const [text, setText] = useState(value);
  useEffect(() => setText(value), [value]);
  if (!editable) return value ? <bdi>{value}</bdi> : <span class="dim">{t.details.none}</span>;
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

function OwnerPicker({ contact }: { contact: Contact }) {
  const [moves, setMoves] = useState(true);
  const texts = t.details;
  const button = (
    <>
      <span class="unseen">{texts.owner}: </span>
      <bdi class="cut">{agentName(contact.owner) || texts.noOwner}</bdi>
      <Icon name="down" />
    </>
  );
  return (
    <Menu class="button plain quiet" name={texts.owner} button={button}>
      {(close) => (
        <>
          <AgentSearch
            except={contact.owner}
            onSelect={(agent) => {
              close();
              void setOwner(contact, agent, moves);
            }}
          />
          <hr />
          {contact.owner && (
            <button
              type="button"
              onClick={() => {
                close();
                void removeOwner(contact, moves);
              }}
            >
              <Icon name="close" />
              {texts.removeOwner}
            </button>
          )}
          <label class="set small">
            {texts.moveConversations}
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
        <AgentSearch
          onSelect={(agent) => {
            close();
            void runAction("PUT /v1/contacts/{id}/followers/{agent}", { path: { id, agent } });
          }}
        />
      )}
    </Menu>
  );
}

function AddCustomField({ contact }: { contact: Contact }) {
  const texts = t.details;
  const submit = async (event: Event, close: () => void) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    if (await patchContact(contact, { fields: { [String(form.get("field")).trim()]: String(form.get("value")) } })) close();
  };
  const button = (
    <>
      <Icon name="plus" />
      {texts.addField}
    </>
  );
  return (
    <Menu class="button plain add-field" name={texts.addField} button={button}>
      {(close) => (
        <form class="menu-form" onSubmit={(event) => submit(event, close)}>
          <label>
            {texts.fieldName}
            <input name="field" required maxLength={64} pattern="[A-Za-z0-9+.:@_\-]+" title={texts.idRule} />
          </label>
          <label>
            {texts.fieldValue}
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
