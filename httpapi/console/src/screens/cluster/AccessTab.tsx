import { useState } from "preact/hooks";
import type { Access as State } from "../../../client/rondo";
import { CopyableText } from "../../components/CopyableText";
import { CreateButton } from "../../components/CreateButton";
import { SettingButtonRow } from "../../components/formControls";
import { MultiSelect } from "../../components/MultiSelect";
import { NotFound } from "../../components/NotFound";
import { compareNames } from "../../components/ParticipantPicker";
import { ElapsedTime } from "../../components/time";
import { api, hasPermission } from "../../data/api";
import { inboxes } from "../../data/directory";
import { useLive } from "../../data/live";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { createToken, useNewTokenPowers } from "./createToken";
import { PasswordReset } from "./PasswordReset";
import { TokenPowers } from "./TokenPowers";
import { TokenSettings } from "./TokenSettings";
import { describeLastUse, describeTokenScope } from "./tokenDescriptions";
import { useTokens } from "./tokens";

/** The access control tab, with the list of API tokens. */
export function AccessTab({ id }: { id: string | undefined }) {
  const tokens = useTokens();
  const texts = t.cluster.tokens;
  const [powers, setPowers] = useNewTokenPowers();
  const [scope, setScope] = useState<string[]>([]);
  const access = useLive("access", async (freshness) => (await api.call("GET /v1/access", { query: freshness })).data, ["access.*"]).value;
  const token = tokens?.find((token) => token.id === id);
  if (token) return <TokenSettings key={token.id} token={token} />;
  if (id && tokens) return <NotFound key={id} backLink={["cluster/access", texts.title]} text={texts.notFound} />;
  if (!tokens || !access) return null; // all at once, so that nothing moves under the pointer
  return (
    <div class="access">
      <AccessControlStatus access={access} />
      {access.controlled && typeof access.password_reset === "boolean" && <PasswordReset isStoredOn={access.password_reset} />}
      <section class="part">
        <h2>{texts.tokens}</h2>
        <p class="soft">{texts.description}</p>
        <ul class="rows">
          {tokens
            .toSorted((a, b) => compareNames(a.name, b.name))
            .map((token) => (
              <li key={token.id} class="wrap">
                <a href={routeUrl("cluster", "access", token.id)}>
                  <b>{token.name}</b>
                </a>
                <span class="grow soft">{describeTokenScope(token)}</span>
                <span class="dim">{describeLastUse(token)}</span>
              </li>
            ))}
        </ul>
        {tokens.length === 0 && <p class="soft">{texts.none}</p>}
        {hasPermission("access.write") && (
          <CreateButton name={texts.create} field={texts.name} create={(name) => createToken(name, powers, scope)}>
            <TokenPowers value={powers} onChange={setPowers} />
            <SettingButtonRow name={texts.fields.inboxes}>
              <MultiSelect name={texts.fields.inboxes} options={inboxes.value} selected={scope} onSelect={setScope} />
            </SettingButtonRow>
          </CreateButton>
        )}
      </section>
    </div>
  );
}

/** Shows whether access control is on, and how to turn it on. */
function AccessControlStatus({ access }: { access: State }) {
  const texts = t.cluster.tokens;
  return (
    <section>
      <p>{access.controlled ? texts.controlled : <b>{texts.open}</b>}</p>
      {!access.controlled && (
        <>
          <p class="soft">{texts.start}</p>
          <CopyableText name={texts.copyStart} text="rondo access start" />
        </>
      )}
      {access.strangers.length > 0 && (
        <details>
          <summary>{texts.unknownClients}</summary>
          <ul class="rows">
            {access.strangers.map((client) => (
              <li key={client.address + client.actor + client.program} class="wrap">
                <b>{client.program ?? client.address}</b>
                <span class="grow soft">{[client.program && client.address, client.actor].filter(Boolean).join(", ")}</span>
                {client.last_at && <ElapsedTime at={client.last_at} />}
              </li>
            ))}
          </ul>
        </details>
      )}
      <p class="soft">
        {t.cluster.tokens.people}{" "}
        <a class="link" href={routeUrl("people")}>
          {t.agents.title}
        </a>
        .
      </p>
    </section>
  );
}
