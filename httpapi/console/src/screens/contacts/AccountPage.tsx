import type { Account } from "../../../client/rondo";
import { CommaListField, findListError } from "../../components/CommaListField";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { Select, SettingRow } from "../../components/formControls";
import { compareNames } from "../../components/ParticipantPicker";
import { SaveBar } from "../../components/SaveBar";
import { api, hasPermission } from "../../data/api";
import { agentName, selectableAgents } from "../../data/directory";
import { formatError, useDraft } from "../../data/draft";
import { useLive } from "../../data/live";
import { canSupervise } from "../../data/roles";
import { writeRequest } from "../../data/writeRequest";
import { routeUrlWithParams } from "../../shell/route";
import { interpolate, t } from "../../texts";

/** The settings of a saved account. */
export function AccountPage({ id }: { id: string }) {
  const { value, error } = useLive(
    `account ${id}`,
    async (freshness) => (await api.call("GET /v1/accounts/{id}", { path: { id }, query: freshness })).data,
    ["account.*"],
  );
  if (value) return <AccountForm account={value} />;
  return error ? <p class="empty">{formatError(error)}</p> : null;
}

function AccountForm({ account }: { account: Account }) {
  const texts = t.accounts;
  const path = { id: account.id };
  const subject = `accounts/${account.id}`;
  const draft = useDraft({
    subject,
    row: account,
    toForm: ({ name, domains, owner, tags }) => ({ name, domains, owner, tags }),
    read: async () => (await api.call("GET /v1/accounts/{id}", { path })).data,
    change: (form, changed) =>
      writeRequest("PATCH /v1/accounts/{id}", { path, body: Object.fromEntries(changed.map((key) => [key, form[key]])) }),
  });
  const { form, set, fieldErrors } = draft;
  const edits = canSupervise() && hasPermission("contacts.write");
  const people = selectableAgents(form.owner).sort((a, b) => compareNames(a.name, b.name));
  const owners: Record<string, string> = { "": texts.derived, ...Object.fromEntries(people.map(({ id, name }) => [id, name])) };
  if (form.owner) owners[form.owner] ??= agentName(form.owner);
  const name = account.name || account.id;
  return (
    <>
      <header class="head">
        <EditableTitle
          backLink={["contacts", t.contacts.title]}
          name={edits ? form.name : name}
          onChange={edits ? (name) => set({ name }) : undefined}
        />
        <p class="soft">
          {texts.id} <code>{account.id}</code>
        </p>
      </header>
      <div class="form">
        <fieldset disabled={!edits}>
          <SettingRow name={texts.fields.domains} hint={texts.domainsHint} error={findListError(fieldErrors, "/domains")}>
            <CommaListField name={texts.fields.domains} values={form.domains} onChange={(domains) => set({ domains })} />
          </SettingRow>
          <SettingRow name={texts.fields.owner} error={fieldErrors["/owner"]}>
            <Select value={form.owner ?? ""} options={owners} onSelect={(owner) => set({ owner: owner || null })} />
          </SettingRow>
          <SettingRow name={texts.fields.tags} error={findListError(fieldErrors, "/tags")}>
            <CommaListField name={texts.fields.tags} values={form.tags} onChange={(tags) => set({ tags })} />
          </SettingRow>
          {edits && (
            <p class="part">
              <DeleteButton
                name={texts.remove}
                question={interpolate(texts.confirmDelete, { account: name })}
                operation="DELETE /v1/accounts/{id}"
                args={{ path }}
                successMessage={interpolate(t.setup.removed, { name })}
                subject={subject}
                redirectTo={routeUrlWithParams("contacts", { show: "accounts" })}
              />
            </p>
          )}
          <SaveBar
            draft={draft}
            names={texts.fields}
            formatValue={(field, value) => (field === "owner" ? agentName(value as string) || t.setup.nobody : undefined)}
          />
        </fieldset>
      </div>
    </>
  );
}
