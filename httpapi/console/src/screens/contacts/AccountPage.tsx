import type { Account } from "../../../client/rondo";
import { api, may } from "../../data/api";
import { change } from "../../data/change";
import { agents, nameOf } from "../../data/directory";
import { useDraft, wordsOf } from "../../data/draft";
import { useLive } from "../../data/live";
import { supervises } from "../../data/roles";
import { byName } from "../../parts/People";
import { Remove } from "../../parts/Remove";
import { SaveBar } from "../../parts/SaveBar";
import { Select, Setting } from "../../parts/settings";
import { Title } from "../../parts/Title";
import { faultIn, WordsField } from "../../parts/WordsField";
import { atWith } from "../../shell/route";
import { fill, t } from "../../texts";

/** The settings of a saved account. */
export function AccountPage({ id }: { id: string }) {
  const { value, wrong } = useLive(
    `account ${id}`,
    async (fresh) => (await api.call("GET /v1/accounts/{id}", { path: { id }, query: fresh })).data,
    (event) => event.data.account === id,
  );
  if (value) return <Form account={value} />;
  return wrong ? <p class="empty">{wordsOf(wrong)}</p> : null;
}

function Form({ account }: { account: Account }) {
  const words = t.accounts;
  const path = { id: account.id };
  const subject = `accounts/${account.id}`;
  const draft = useDraft({
    subject,
    row: account,
    formOf: ({ name, domains, owner, tags }) => ({ name, domains, owner, tags }),
    read: async () => (await api.call("GET /v1/accounts/{id}", { path })).data,
    change: (form, changed) =>
      change("PATCH /v1/accounts/{id}", { path, body: Object.fromEntries(changed.map((key) => [key, form[key]])) }),
  });
  const { form, set, faults } = draft;
  const edits = supervises() && may("contacts.write");
  const people = [...agents.value.values()].sort((one, other) => byName(one.name, other.name));
  const owners: Record<string, string> = { "": words.derived, ...Object.fromEntries(people.map(({ id, name }) => [id, name])) };
  if (form.owner) owners[form.owner] ??= nameOf(form.owner);
  const name = account.name || account.id;
  return (
    <>
      <header class="head">
        <Title up={["contacts", t.contacts.title]} name={edits ? form.name : name} set={edits ? (name) => set({ name }) : undefined} />
        <p class="soft">
          {words.id} <code>{account.id}</code>
        </p>
      </header>
      <div class="form">
        <fieldset disabled={!edits}>
          <Setting name={words.fields.domains} hint={words.domainsHint} fault={faultIn(faults, "/domains")}>
            <WordsField words={form.domains} set={(domains) => set({ domains })} />
          </Setting>
          <Setting name={words.fields.owner} fault={faults["/owner"]}>
            <Select value={form.owner ?? ""} options={owners} choose={(owner) => set({ owner: owner || null })} />
          </Setting>
          <Setting name={words.fields.tags} fault={faultIn(faults, "/tags")}>
            <WordsField words={form.tags} set={(tags) => set({ tags })} />
          </Setting>
          {edits && (
            <p class="part">
              <Remove
                name={words.remove}
                question={fill(words.removing, { account: name })}
                call="DELETE /v1/accounts/{id}"
                given={{ path }}
                done={fill(t.setup.removed, { name })}
                subject={subject}
                then={atWith("contacts", { show: "accounts" })}
              />
            </p>
          )}
          <SaveBar draft={draft} names={words.fields} />
        </fieldset>
      </div>
    </>
  );
}
