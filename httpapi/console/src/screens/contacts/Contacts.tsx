import { useState } from "preact/hooks";
import { type Contact, type Given, newKey } from "../../../client/rondo";
import { initials, tintOf } from "../../components/Avatar";
import { FilterMenu, type Option, toSortedOptions } from "../../components/FilterMenu";
import { Icon } from "../../components/Icon";
import { Menu } from "../../components/Menu";
import { SearchField } from "../../components/SearchField";
import { useRouteParam } from "../../components/useRouteParam";
import { VirtualTable } from "../../components/VirtualTable";
import { api, currentAgentId, hasPermission } from "../../data/api";
import { contactName } from "../../data/contacts";
import { listThrottleMs } from "../../data/counts";
import { agentName, agents } from "../../data/directory";
import { formatError } from "../../data/draft";
import { usePages } from "../../data/pages";
import { openRoute, type RouteParams, replaceRoute, routeParams, routeUrl, routeUrlWithParams } from "../../shell/route";
import { t } from "../../texts";
import { AccountPage } from "./AccountPage";
import { Accounts } from "./Accounts";
import { ContactPage } from "./ContactPage";
import { Duplicates } from "./Duplicates";
import { NewLeadDialog } from "./NewLeadDialog";

/** The list of contacts, or the page of one. */
export function Contacts({ rest: [id] }: { rest: string[] }) {
  const [creating, setCreating] = useRouteParam("new");
  if (id) return <ContactPage key={id} id={id} />;
  const texts = t.contacts;
  const { show, account } = routeParams.value;
  if (account) return <AccountPage key={account} id={account} />;
  const duplicates = show === "duplicates";
  const accounts = show === "accounts";
  return (
    <div class="list-screen">
      <header class="head">
        <h1>{texts.title}</h1>
        {hasPermission("contacts.write") && (
          <div class="row wrap end">
            <a class="button" href={routeUrl("import", "contacts")}>
              {t.imports.open.contacts}
            </a>
            <Menu name={texts.create} button={texts.create}>
              {() => <NewContact />}
            </Menu>
            <button type="button" class="button" onClick={() => setCreating("lead")}>
              {t.newLead.title}
            </button>
          </div>
        )}
      </header>
      {creating === "lead" && <NewLeadDialog onClose={() => setCreating(undefined)} />}
      <nav class="tabs" aria-label={t.inbox.lists}>
        <a href={routeUrl("contacts")} aria-current={duplicates || accounts ? undefined : "page"}>
          {texts.all}
        </a>
        <a href={routeUrlWithParams("contacts", { show: "accounts" })} aria-current={accounts ? "page" : undefined}>
          {t.accounts.title}
        </a>
        <a href={routeUrlWithParams("contacts", { show: "duplicates" })} aria-current={duplicates ? "page" : undefined}>
          {texts.duplicates}
        </a>
      </nav>
      {duplicates ? <Duplicates /> : accounts ? <Accounts /> : <ContactList />}
    </div>
  );
}

function ContactList() {
  const texts = t.contacts;
  const { q, owner, follower, tag, blocked, sort } = routeParams.value;
  const filter = { q, owner, follower, tag, blocked, sort };
  const withChange = (change: RouteParams) => routeUrlWithParams("contacts", { ...routeParams.value, ...change });
  const facet = (name: keyof typeof filter) => ({
    value: filter[name],
    onChange: (value: string | undefined) => openRoute(withChange({ [name]: value })),
    single: true,
  });
  const people = (): Option[] =>
    toSortedOptions(agents.value).toSorted(([item], [other]) => Number(other === currentAgentId()) - Number(item === currentAgentId()));
  return (
    <>
      <fieldset class="list-filters" aria-label={t.lists.filters}>
        <SearchField name={texts.search} value={q ?? ""} onChange={(text) => replaceRoute(withChange({ q: text }))} />
        <FilterMenu name={t.details.owner} options={() => [["none", t.details.noOwner], ...people()]} {...facet("owner")} />
        <FilterMenu name={t.lists.filter.follower} options={people} {...facet("follower")} />
        <FilterMenu name={t.lists.filter.tag} options={() => []} allowsFreeText {...facet("tag")} />
        <FilterMenu name={t.lists.filter.status} options={() => Object.entries(texts.statuses)} {...facet("blocked")} />
        <FilterMenu name={texts.sort} options={() => Object.entries(texts.sorts)} {...facet("sort")} />
      </fieldset>
      <MatchingContacts key={JSON.stringify(filter)} filter={filter} />
    </>
  );
}

function MatchingContacts({ filter }: { filter: RouteParams }) {
  const texts = t.contacts;
  const args = Object.fromEntries(Object.entries(filter).filter(([, value]) => value)) as Given<"GET /v1/contacts">["query"];
  const found = usePages(
    "contacts",
    async (token, freshness) => {
      const query = { sort: "-created_at" as const, ...args, limit: 200, ...freshness, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/contacts", { query })).data;
    },
    ["contact:*", "conversation.opened"],
    listThrottleMs,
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
      <VirtualTable name={texts.title} rows={rows} more={more} onVisibleRange={found.look} head={head}>
        {(contact) => <ContactCells contact={contact} />}
      </VirtualTable>
      {found.value && !more && !rows.length && <p class="empty">{Object.values(filter).some(Boolean) ? texts.noMatch : texts.none}</p>}
      {!found.value && found.error && (
        <p class="empty" role="alert">
          {t.lists.failed} {formatError(found.error)}
        </p>
      )}
    </>
  );
}

const ContactCells = ({ contact }: { contact: Contact }) => (
  <>
    <td class="contact-name">
      <span class="face" data-tint={tintOf(contact.id)} aria-hidden="true">
        {/^\p{L}/u.test(contactName(contact)) ? initials(contactName(contact)) : <Icon name="contact" />}
      </span>
      <a class="cut" href={routeUrl("contacts", contact.id)}>
        <bdi>{contactName(contact)}</bdi>
      </a>
      {contact.blocked ? (
        <span class="small late">{t.contacts.statuses.true}</span>
      ) : (
        <bdi class="phone cut small dim">{contact.addresses[0]}</bdi>
      )}
    </td>
    <td class="roomy soft">
      <bdi>{contact.addresses.join(", ")}</bdi>
    </td>
    <td>{contact.owner ? <bdi>{agentName(contact.owner)}</bdi> : <span class="dim">{t.details.noOwner}</span>}</td>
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
  const [error, setError] = useState<unknown>();
  const submit = async (event: Event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const [name = "", address] = ["name", "address"].map((field) => String(form.get(field)).trim());
    try {
      await api.call("PUT /v1/contacts/{id}", { path: { id }, body: { name, addresses: address ? [address] : [] } });
      location.hash = routeUrl("contacts", id);
    } catch (error) {
      setError(error);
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
      {error !== undefined && (
        <p class="late" role="alert">
          {formatError(error)}
        </p>
      )}
      <button type="submit" class="button main">
        {t.setup.save}
      </button>
    </form>
  );
}
