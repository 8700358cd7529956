import { useState } from "preact/hooks";
import { may, me, self, signOut } from "../data/api";
import { agents, nameOf } from "../data/directory";
import { isPartOf } from "../data/fold";
import { lookAs } from "../data/person";
import { site } from "../data/site";
import { Face, Status } from "../parts/Face";
import { Icon } from "../parts/Icon";
import { Menu } from "../parts/Menu";
import { chooseLanguage, fill, languages, t } from "../texts";
import { Choice } from "./Choice";
import { letters, switchLetters } from "./keys";
import { MyStatus } from "./MyStatus";
import { NoticeSwitches } from "./NoticeSwitches";
import { at, route } from "./route";
import { type Entry, isSetting, navigation, onPhones } from "./screens";
import { chooseTheme, theme, themes } from "./theme";

/** The user menu: account, status and display settings. */
export function Me() {
  const agent = agents.value.get(me());
  const name = agent?.name ?? self.value?.name ?? t.shell.selectAgent;
  return (
    <div class="me">
      <Menu
        name={t.shell.looksAs}
        class="button wide"
        button={
          <>
            {agent ? <Face agent={agent.id} /> : <Icon name="people" />}
            <span class="cut grow start roomy">{name}</span>
            <Icon name="more" />
            <span class="phone">{t.shell.more}</span>
            {agent && <Status of={agent.presence.status} />}
          </>
        }
      >
        {(close) => (
          <>
            <Places close={close} />
            {agent && may("agents.presence") && <MyStatus agent={agent} close={close} />}
            {self.value?.signed_in && <p class="small dim">{fill(t.frame.signInId, { id: me() })}</p>}
            {self.value?.signed_in && (
              <button type="button" onClick={() => location.assign(`${site}/change-password`)}>
                <Icon name="door" />
                {t.shell.changePassword}
              </button>
            )}
            {self.value?.controlled ? (
              <button type="button" onClick={signOut}>
                <Icon name="out" />
                {t.shell.signOut}
              </button>
            ) : (
              <LookAs />
            )}
            <hr />
            <a href={`${site}/manual/`} target="_blank" rel="noopener" onClick={close}>
              <Icon name="book" />
              {t.shell.manual}
            </a>
            <button
              type="button"
              onClick={() => {
                close();
                location.hash = at("did");
              }}
            >
              <Icon name="command" />
              {t.copy.did}
            </button>
            {agent && (
              <button
                type="button"
                onClick={() => {
                  close();
                  location.hash = at("people", agent.id);
                }}
              >
                <Icon name="people" />
                {t.sending.preferences.open}
              </button>
            )}
            {agent && <NoticeSwitches class="set" />}
            <label class="set">
              {t.me.letters}
              <input type="checkbox" checked={letters.value} onChange={(event) => switchLetters(event.currentTarget.checked)} />
            </label>
            <Choice
              name={t.shell.theme}
              value={theme.value}
              options={themes.map((one) => [one, t.shell.themes[one]])}
              choose={(one) => chooseTheme(one as typeof theme.value)}
            />
            <Choice name={t.shell.language} value={t.language} options={Object.entries(languages)} choose={chooseLanguage} />
          </>
        )}
      </Menu>
    </div>
  );
}

/** The navigation items that do not fit on a phone. */
function Places({ close }: { close: () => void }) {
  const rest = navigation().slice(onPhones);
  const link = (screen: Entry) => (
    <a key={screen.at} class="to" href={at(screen.at)} aria-current={screen.at === route.value[0] ? "page" : undefined} onClick={close}>
      <Icon name={screen.nav.icon} />
      {screen.title()}
    </a>
  );
  return (
    <nav class="phone places" aria-label={t.shell.more}>
      {rest.filter((screen) => !isSetting(screen)).map(link)}
      {rest.some(isSetting) && <p class="small dim">{t.frame.settings}</p>}
      {rest.filter(isSetting).map(link)}
    </nav>
  );
}

/** The "View as" selector, shown while access control is off. */
function LookAs() {
  const [text, setText] = useState("");
  const found = [...agents.value.values()].filter((agent) => isPartOf(agent.name, text)).slice(0, 50);
  return (
    <>
      <p class="small dim">{t.shell.lookAs}</p>
      {agents.value.size > 8 && (
        <input aria-label={t.shell.find} placeholder={t.shell.find} value={text} onInput={(event) => setText(event.currentTarget.value)} />
      )}
      <div class="choices">
        <button type="button" aria-pressed={!me()} onClick={() => lookAs("")}>
          <Icon name="people" />
          {t.shell.nobody}
        </button>
        {found.map((agent) => (
          <button key={agent.id} type="button" aria-pressed={agent.id === me()} onClick={() => lookAs(agent.id)}>
            <Status of={agent.presence.status} />
            <span class="cut">{nameOf(agent.id)}</span>
          </button>
        ))}
      </div>
    </>
  );
}
