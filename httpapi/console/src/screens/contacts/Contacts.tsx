import { useState } from "preact/hooks";
import { type Contact, type Given, newKey } from "../../../client/rondo";
import { api, may, me } from "../../data/api";
import { changesContacts, contactName } from "../../data/contacts";
import { listPauseMs } from "../../data/counts";
import { agents, nameOf } from "../../data/directory";
import { wordsOf } from "../../data/draft";
import { usePages } from "../../data/pages";
import { Facet, type Option, optionsOf } from "../../parts/Facet";
import { LongTable } from "../../parts/LongTable";
import { Menu } from "../../parts/Menu";
import { SearchField } from "../../parts/SearchField";
import { at, atWith, type Params, params } from "../../shell/route";
import { t } from "../../texts";
import { AccountPage } from "./AccountPage";
import { Accounts } from "./Accounts";
import { ContactPage } from "./ContactPage";
import "./contacts.css";
import { Duplicates } from "./Duplicates";

/** The list of contacts, or the page of one. */
export function Contacts({ rest: [id] }: { rest: string[] }) {
  if (id) return <ContactPage key={id} id={id} />;
  const words = t.contacts;
  const { show, account } = params.value;
  if (account) return <AccountPage key={account} id={account} />;
  const duplicates = show === "duplicates";
  const accounts = show === "accounts";
  return (
    <div class="list-screen">
      <header class="head">
        <h1>{words.title}</h1>
        {may("contacts.write") && (
          <Menu class="button end" name={words.create} button={words.create}>
            {() => <NewContact />}
          </Menu>
        )}
      </header>
      <nav class="tabs" aria-label={t.inbox.lists}>
        <a href={at("contacts")} aria-current={duplicates || accounts ? undefined : "page"}>
          {words.all}
        </a>
        <a href={atWith("contacts", { show: "accounts" })} aria-current={accounts ? "page" : undefined}>
          {t.accounts.title}
        </a>
        <a href={atWith("contacts", { show: "duplicates" })} aria-current={duplicates ? "page" : undefined}>
          {words.duplicates}
        </a>
      </nav>
      {duplicates ? <Duplicates /> : accounts ? <Accounts /> : <List />}
    </div>
  );
}

function List() {
  const words = t.contacts;
  const { q, owner, follower, tag, blocked, sort } = params.value;
  const filter = { q, owner, follower, tag, blocked, sort };
  const withChange = (change: Params) => atWith("contacts", { ...params.value, ...change });
  const facet = (name: keyof typeof filter) => ({
    value: filter[name],
    set: (value: string | undefined) => location.assign(withChange({ [name]: value })),
    single: true,
  });
  const people = (): Option[] => optionsOf(agents.value).toSorted(([one], [other]) => Number(other === me()) - Number(one === me()));
  return (
    <>
      <fieldset class="list-filters" aria-label={t.lists.filters}>
        <SearchField name={words.search} value={q ?? ""} set={(text) => location.replace(withChange({ q: text }))} />
        <Facet name={t.details.owner} options={() => [["none", t.details.noOwner], ...people()]} {...facet("owner")} />
        <Facet name={t.lists.filter.follower} options={people} {...facet("follower")} />
        <Facet name={t.lists.filter.tag} options={() => []} free {...facet("tag")} />
        <Facet name={t.lists.filter.status} options={() => Object.entries(words.statuses)} {...facet("blocked")} />
        <Facet name={words.sort} options={() => Object.entries(words.sorts)} {...facet("sort")} />
      </fieldset>
      <Matches key={JSON.stringify(filter)} filter={filter} />
    </>
  );
}

function Matches({ filter }: { filter: Params }) {
  const words = t.contacts;
  const given = Object.fromEntries(Object.entries(filter).filter(([, value]) => value)) as Given<"GET /v1/contacts">["query"];
  const found = usePages(
    "contacts",
    async (token, fresh) => {
      const query = { sort: "-created_at" as const, ...given, limit: 200, ...fresh, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/contacts", { query })).data;
    },
    changesContacts,
    listPauseMs,
  );
  const { rows = [], more = false } = found.value ?? {};
  const head = (
    <>
      <th>{t.details.name}</th>
      <th class="roomy">{t.details.addresses}</th>
      <th>{t.details.owner}</th>
      <th class="roomy">{t.details.tags}</th>
    </>
  );
  return (
    <>
      <LongTable name={words.title} rows={rows} more={more} onSee={found.look} head={head}>
        {(contact) => <Cells contact={contact} />}
      </LongTable>
      {found.value && !more && !rows.length && <p class="empty">{Object.values(filter).some(Boolean) ? words.noMatch : words.none}</p>}
      {!found.value && found.wrong && (
        <p class="empty" role="alert">
          {t.lists.failed} {wordsOf(found.wrong)}
        </p>
      )}
    </>
  );
}

const Cells = ({ contact }: { contact: Contact }) => (
  <>
    <td>
      <a class="cut" href={at("contacts", contact.id)}>
        <bdi>{contactName(contact)}</bdi>
      </a>
      {contact.blocked && <span class="small late">{t.contacts.statuses.true}</span>}
    </td>
    <td class="roomy soft">
      <bdi>{contact.addresses.join(", ")}</bdi>
    </td>
    <td>{contact.owner ? <bdi>{nameOf(contact.owner)}</bdi> : <span class="dim">{t.details.noOwner}</span>}</td>
    <td class="roomy">
      {contact.tags.map((tag) => (
        <span key={tag} class="tag">
          {tag}
        </span>
      ))}
    </td>
  </>
);

function NewContact() {
  // The id survives an erasure, so it is random. It is chosen once, so that submitting twice creates one contact.
  const [id] = useState(newKey);
  const [wrong, setWrong] = useState<unknown>();
  const submit = async (event: Event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const [name = "", address] = ["name", "address"].map((field) => String(form.get(field)).trim());
    try {
      await api.call("PUT /v1/contacts/{id}", { path: { id }, body: { name, addresses: address ? [address] : [] } });
      location.hash = at("contacts", id);
    } catch (error) {
      setWrong(error);
    }
  };
  return (
    <form class="menu-form" onSubmit={submit}>
      <label>
        {t.details.name}
        <input name="name" required maxLength={200} />
      </label>
      <label>
        {t.contacts.address}
        <input name="address" />
      </label>
      {wrong !== undefined && (
        <p class="late" role="alert">
          {wordsOf(wrong)}
        </p>
      )}
      <button type="submit" class="button main">
        {t.setup.save}
      </button>
    </form>
  );
}
