import { useEffect } from "preact/hooks";
import type { Token, TokenPatch } from "../../../client/rondo";
import { CopyableText } from "../../components/CopyableText";
import { DeleteButton } from "../../components/DeleteButton";
import { EditableTitle } from "../../components/EditableTitle";
import { DateField } from "../../components/entry/DateField";
import { SettingButtonRow, SettingRow, Switch } from "../../components/formControls";
import { MultiSelect } from "../../components/MultiSelect";
import { SaveBar } from "../../components/SaveBar";
import { api, hasPermission } from "../../data/api";
import { actorName, inboxes, teams } from "../../data/directory";
import { formatError, useDraft } from "../../data/draft";
import { writeRequest } from "../../data/writeRequest";
import { routeUrl } from "../../shell/route";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";
import { formatTypedDate } from "../../texts/times";
import { TokenPowers } from "./TokenPowers";
import { describeLastUse } from "./tokenDescriptions";
import { clearSecret, newSecret, storeSecret } from "./tokens";

function toForm({ name, role, permissions = [], acts_for_others, inboxes, teams, expires_at }: Token) {
  return {
    name,
    role: role as NonNullable<TokenPatch["role"]> | null,
    permissions,
    acts_for_others,
    inboxes,
    teams,
    expires: expires_at ? new Date(expires_at).toLocaleDateString("en-CA") : "",
  };
}

type TokenForm = ReturnType<typeof toForm>;

/** Builds a patch of the edited fields. A token expires at the end of the day in the user's time zone. */
function toPatch(form: TokenForm, changed: Array<keyof TokenForm>): TokenPatch {
  const { expires, ...rest } = form;
  const patch = Object.fromEntries(Object.entries(rest).filter(([key]) => changed.includes(key as keyof TokenForm)));
  return { ...patch, ...(changed.includes("expires") && { expires_at: expires ? new Date(`${expires}T23:59:59`).toISOString() : null }) };
}

/** The settings of a token: role, scope, secret and expiry. */
export function TokenSettings({ token }: { token: Token }) {
  const path = { id: token.id };
  const texts = t.cluster.tokens;
  const draft = useDraft({
    subject: `tokens/${token.id}`,
    row: token,
    toForm,
    read: async () => (await api.call("GET /v1/tokens/{id}", { path })).data,
    change: (form, changed) => writeRequest("PATCH /v1/tokens/{id}", { path, body: toPatch(form, changed) }),
  });
  const { form, set } = draft;
  const allowed = hasPermission("access.write");
  return (
    <div class="access">
      <header class="head">
        <EditableTitle
          backLink={["cluster/access", texts.title]}
          name={form.name}
          onChange={allowed ? (name) => set({ name }) : undefined}
        />
        <p class="soft">{describeLastUse(token)}</p>
        {token.created_by && <p class="soft">{interpolate(texts.createdBy, { actor: actorName(token.created_by) })}</p>}
        {token.orphaned && <p class="late">{interpolate(texts.orphaned, { agent: actorName(`agent:${token.responsible}`) })}</p>}
      </header>
      <NewTokenSecret token={token} />
      <fieldset disabled={!allowed}>
        {!token.agent && <TokenPowers value={form} onChange={set} />}
        <SettingRow name={texts.fields.acts_for_others}>
          <Switch checked={form.acts_for_others} onChange={(acts_for_others) => set({ acts_for_others })} />
        </SettingRow>
        <SettingButtonRow name={texts.fields.inboxes}>
          <MultiSelect
            name={texts.fields.inboxes}
            options={inboxes.value}
            selected={form.inboxes}
            onSelect={(ids) => set({ inboxes: ids })}
          />
        </SettingButtonRow>
        <SettingButtonRow name={texts.fields.teams}>
          <MultiSelect name={texts.fields.teams} options={teams.value} selected={form.teams} onSelect={(ids) => set({ teams: ids })} />
        </SettingButtonRow>
        <SettingRow name={texts.fields.expires} hint={!form.expires && texts.forever} error={draft.fieldErrors["/expires_at"]}>
          <DateField value={form.expires} onChange={(expires) => set({ expires })} />
        </SettingRow>
        {allowed && <TokenActions token={token} />}
        <SaveBar
          draft={draft}
          names={texts.fields}
          formatValue={(field, value) => (field === "expires" ? formatTypedDate(String(value)) || t.entry.none : undefined)}
        />
      </fieldset>
    </div>
  );
}

/** Shows a newly created secret once. */
function NewTokenSecret({ token }: { token: Token }) {
  useEffect(() => clearSecret, []);
  const secret = newSecret.value?.token === token.id ? newSecret.value.secret : "";
  if (!secret) return null;
  return (
    <section class="secret" role="status">
      <p>{t.cluster.tokens.secret}</p>
      <CopyableText name={t.cluster.tokens.copySecret} text={secret} />
    </section>
  );
}

function TokenActions({ token }: { token: Token }) {
  const texts = t.cluster.tokens;
  const exchange = async () => {
    try {
      storeSecret((await api.call("POST /v1/tokens/{id}/exchange", { path: { id: token.id }, body: {} })).data);
      showToast(token.orphaned ? texts.secretReplaced : texts.secretRotated);
    } catch (error) {
      showToast(formatError(error));
    }
  };
  return (
    <p class="part row wrap">
      <button type="button" class="button" onClick={exchange}>
        {texts.rotateSecret}
      </button>
      <DeleteButton
        name={texts.revoke}
        question={interpolate(texts.confirmRevoke, { token: token.name })}
        operation="DELETE /v1/tokens/{id}"
        args={{ path: { id: token.id } }}
        successMessage={interpolate(texts.revoked, { token: token.name })}
        subject={`tokens/${token.id}`}
        redirectTo={routeUrl("cluster", "access")}
      />
    </p>
  );
}
