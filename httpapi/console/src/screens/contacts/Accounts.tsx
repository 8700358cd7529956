import { useState } from "preact/hooks";
import type { AccountSettings } from "../../../client/rondo";
import { api, may } from "../../data/api";
import { change } from "../../data/change";
import { listPauseMs } from "../../data/counts";
import { nameOf } from "../../data/directory";
import { useDraft, wordsOf } from "../../data/draft";
import { useLive } from "../../data/live";
import { make } from "../../data/make";
import { usePages } from "../../data/pages";
import { administers, supervises } from "../../data/roles";
import { LongTable } from "../../parts/LongTable";
import { Menu } from "../../parts/Menu";
import { SaveBar } from "../../parts/SaveBar";
import { SearchField } from "../../parts/SearchField";
import { Setting } from "../../parts/settings";
import { faultIn, WordsField } from "../../parts/WordsField";
import { atWith, params } from "../../shell/route";
import { t } from "../../texts";

/** The saved accounts, and the settings that determine which contacts form one. */
export function Accounts() {
  const words = t.accounts;
  const { q = "", owner } = params.value;
  const found = usePages(
    `accounts ${q} ${owner}`,
    async (token, fresh) => {
      const query = { limit: 200, ...(q && { q }), ...(owner && { owner }), ...fresh, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/accounts", { query })).data;
    },
    (event) => event.type.startsWith("account."),
    listPauseMs,
  );
  const settings = useLive(
    "account settings",
    async (fresh) => (await api.call("GET /v1/account-settings", { query: fresh })).data,
    () => false,
  ).value;
  const { rows = [], more = false } = found.value ?? {};
  const head = (
    <>
      <th>{words.fields.name}</th>
      <th class="roomy">{words.fields.domains}</th>
      <th>{words.fields.owner}</th>
    </>
  );
  return (
    <>
      <p class="soft">{words.about}</p>
      {settings && <Settings settings={settings} />}
      <fieldset class="list-filters" aria-label={t.lists.filters}>
        <SearchField name={words.search} value={q} set={(text) => location.replace(atWith("contacts", { ...params.value, q: text }))} />
        {supervises() && may("contacts.write") && (
          <Menu class="button end" name={words.create} button={words.create}>
            {() => <NewAccount />}
          </Menu>
        )}
      </fieldset>
      <LongTable name={words.title} rows={rows} more={more} onSee={found.look} head={head}>
        {(account) => (
          <>
            <td>
              <a class="cut" href={atWith("contacts", { account: account.id })}>
                <bdi>{account.name || account.id}</bdi>
              </a>
            </td>
            <td class="roomy soft">
              <bdi>{account.domains.join(", ")}</bdi>
            </td>
            <td>{account.owner ? <bdi>{nameOf(account.owner)}</bdi> : <span class="dim">{words.derived}</span>}</td>
          </>
        )}
      </LongTable>
      {found.value && !more && !rows.length && <p class="empty">{q || owner ? words.noMatch : words.none}</p>}
      {!found.value && found.wrong && (
        <p class="empty" role="alert">
          {t.lists.failed} {wordsOf(found.wrong)}
        </p>
      )}
    </>
  );
}

function NewAccount() {
  const [wrong, setWrong] = useState<unknown>();
  const submit = async (event: Event) => {
    event.preventDefault();
    const name = String(new FormData(event.currentTarget as HTMLFormElement).get("name")).trim();
    try {
      const { data } = await make(name, (id) => api.call("PUT /v1/accounts/{id}", { path: { id }, body: { name } }, { create: true }));
      location.hash = atWith("contacts", { account: data.id });
    } catch (error) {
      setWrong(error);
    }
  };
  return (
    <form class="menu-form" onSubmit={submit}>
      <label>
        {t.accounts.fields.name}
        <input name="name" required maxLength={200} />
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

function Settings({ settings }: { settings: AccountSettings }) {
  const words = t.accounts;
  const draft = useDraft({
    subject: "account-settings",
    row: settings,
    formOf: ({ field, free_domains, business_domains }) => ({ field, free_domains, business_domains }),
    read: async () => (await api.call("GET /v1/account-settings", {})).data,
    change: (body) => change("PUT /v1/account-settings", { body }),
  });
  const { form, set, faults } = draft;
  return (
    <details class="account-settings">
      <summary>{words.settings}</summary>
      <fieldset disabled={!administers()}>
        <Setting name={words.settingFields.field} fault={faults["/field"]}>
          <input type="text" value={form.field} onInput={(event) => set({ field: event.currentTarget.value })} />
        </Setting>
        <Setting name={words.settingFields.free_domains} hint={words.freeHint} fault={faultIn(faults, "/free_domains")}>
          <WordsField words={form.free_domains} set={(free_domains) => set({ free_domains })} />
        </Setting>
        <Setting name={words.settingFields.business_domains} hint={words.businessHint} fault={faultIn(faults, "/business_domains")}>
          <WordsField words={form.business_domains} set={(business_domains) => set({ business_domains })} />
        </Setting>
        <SaveBar draft={draft} names={words.settingFields} />
      </fieldset>
    </details>
  );
}
