import { useState } from "preact/hooks";
import type { AccountSettings } from "../../../client/rondo";
import { CommaListField, findListError } from "../../components/CommaListField";
import { SettingRow } from "../../components/formControls";
import { Menu } from "../../components/Menu";
import { SaveBar } from "../../components/SaveBar";
import { SearchField } from "../../components/SearchField";
import { VirtualTable } from "../../components/VirtualTable";
import { api, hasPermission } from "../../data/api";
import { listThrottleMs } from "../../data/counts";
import { createWithUniqueId } from "../../data/createResource";
import { agentName } from "../../data/directory";
import { formatError, useDraft } from "../../data/draft";
import { useLive } from "../../data/live";
import { usePages } from "../../data/pages";
import { canAdminister, canSupervise } from "../../data/roles";
import { writeRequest } from "../../data/writeRequest";
import { replaceRoute, routeParams, routeUrlWithParams } from "../../shell/route";
import { t } from "../../texts";

/** The saved accounts, and the settings that determine which contacts form one. */
export function Accounts() {
  const texts = t.accounts;
  const { q = "", owner } = routeParams.value;
  const found = usePages(
    `accounts ${q} ${owner}`,
    async (token, freshness) => {
      const query = { limit: 200, ...(q && { q }), ...(owner && { owner }), ...freshness, ...(token && { page_token: token }) };
      return (await api.call("GET /v1/accounts", { query })).data;
    },
    ["account.*"],
    listThrottleMs,
  );
  const settings = useLive(
    "account settings",
    async (freshness) => (await api.call("GET /v1/account-settings", { query: freshness })).data,
    [],
  ).value;
  const { rows = [], more = false } = found.value ?? {};
  const head = (
    <>
      <th>{texts.fields.name}</th>
      <th class="roomy">{texts.fields.domains}</th>
      <th>{texts.fields.owner}</th>
    </>
  );
  return (
    <>
      <p class="soft">{texts.description}</p>
      {settings && <AccountSettingsForm settings={settings} />}
      <fieldset class="list-filters" aria-label={t.lists.filters}>
        <SearchField
          name={texts.search}
          value={q}
          onChange={(text) => replaceRoute(routeUrlWithParams("contacts", { ...routeParams.value, q: text }))}
        />
        {canSupervise() && hasPermission("contacts.write") && (
          <Menu class="button end" name={texts.create} button={texts.create}>
            {() => <NewAccount />}
          </Menu>
        )}
      </fieldset>
      <VirtualTable name={texts.title} rows={rows} more={more} onVisibleRange={found.look} head={head}>
        {(account) => (
          <>
            <td>
              <a class="cut" href={routeUrlWithParams("contacts", { account: account.id })}>
                <bdi>{account.name || account.id}</bdi>
              </a>
            </td>
            <td class="roomy soft">
              <bdi>{account.domains.join(", ")}</bdi>
            </td>
            <td>{account.owner ? <bdi>{agentName(account.owner)}</bdi> : <span class="dim">{texts.derived}</span>}</td>
          </>
        )}
      </VirtualTable>
      {found.value && !more && !rows.length && <p class="empty">{q || owner ? texts.noMatch : texts.none}</p>}
      {!found.value && found.error && (
        <p class="empty" role="alert">
          {t.lists.failed} {formatError(found.error)}
        </p>
      )}
    </>
  );
}

function NewAccount() {
  const [error, setError] = useState<unknown>();
  const submit = async (event: Event) => {
    event.preventDefault();
    const name = String(new FormData(event.currentTarget as HTMLFormElement).get("name")).trim();
    try {
      const { data } = await createWithUniqueId(name, (id) =>
        api.call("PUT /v1/accounts/{id}", { path: { id }, body: { name } }, { create: true }),
      );
      location.hash = routeUrlWithParams("contacts", { account: data.id });
    } catch (error) {
      setError(error);
    }
  };
  return (
    <form class="menu-form" onSubmit={submit}>
      <label>
        {t.accounts.fields.name}
        <input name="name" required maxLength={200} />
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

function AccountSettingsForm({ settings }: { settings: AccountSettings }) {
  const texts = t.accounts;
  const draft = useDraft({
    subject: "account-settings",
    row: settings,
    toForm: ({ field, free_domains, business_domains }) => ({ field, free_domains, business_domains }),
    read: async () => (await api.call("GET /v1/account-settings", {})).data,
    change: (body) => writeRequest("PUT /v1/account-settings", { body }),
  });
  const { form, set, fieldErrors } = draft;
  return (
    <details class="account-settings">
      <summary>{texts.settings}</summary>
      <fieldset disabled={!canAdminister()}>
        <SettingRow name={texts.settingFields.field} error={fieldErrors["/field"]}>
          <input type="text" value={form.field} onInput={(event) => set({ field: event.currentTarget.value })} />
        </SettingRow>
        <SettingRow name={texts.settingFields.free_domains} hint={texts.freeHint} error={findListError(fieldErrors, "/free_domains")}>
          <CommaListField
            name={texts.settingFields.free_domains}
            values={form.free_domains}
            onChange={(free_domains) => set({ free_domains })}
          />
        </SettingRow>
        <SettingRow
          name={texts.settingFields.business_domains}
          hint={texts.businessHint}
          error={findListError(fieldErrors, "/business_domains")}
        >
          <CommaListField
            name={texts.settingFields.business_domains}
            values={form.business_domains}
            onChange={(business_domains) => set({ business_domains })}
          />
        </SettingRow>
        <SaveBar draft={draft} names={texts.settingFields} />
      </fieldset>
    </details>
  );
}
