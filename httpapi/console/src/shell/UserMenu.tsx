import { useState } from "preact/hooks";
import { Avatar, StatusIcon } from "../components/Avatar";
import { Icon } from "../components/Icon";
import { Menu } from "../components/Menu";
import { currentAgentId, currentUser, hasPermission, liveNode, signOut } from "../data/api";
import { agentName, agents } from "../data/directory";
import { matchesSearch } from "../data/search";
import { viewAs } from "../data/viewAs";
import { interpolate, languages, setLanguage, t } from "../texts";
import { MenuChoice } from "./MenuChoice";
import { MyStatus } from "./MyStatus";
import { NotificationSwitches } from "./NotificationSwitches";
import { route, routeUrl } from "./route";
import { isSetting, type NavEntry, navigationEntries, phoneNavItemCount } from "./screens";
import { setShortcutsEnabled, shortcutsEnabled } from "./shortcuts";
import { setTheme, theme, themes } from "./theme";

/** The user menu: account, status and display settings. */
export function UserMenu() {
  const agent = agents.value.get(currentAgentId());
  const name = agent?.name ?? currentUser.value?.name ?? t.shell.selectAgent;
  return (
    <div class="me">
      <Menu
        name={t.shell.viewingAs}
        class="button wide"
        button={
          <>
            {agent ? <Avatar agent={agent.id} /> : <Icon name="people" />}
            <span class="cut grow start roomy">{name}</span>
            <Icon name="more" />
            <span class="phone">{t.shell.more}</span>
            {agent && <StatusIcon status={agent.presence.status} />}
          </>
        }
      >
        {(close) => (
          <>
            <OverflowNavigation onClose={close} />
            {agent && hasPermission("agents.presence") && <MyStatus agent={agent} onClose={close} />}
            {currentUser.value?.signed_in && <p class="small dim">{interpolate(t.frame.signInId, { id: currentAgentId() })}</p>}
            {currentUser.value?.signed_in && (
              <button type="button" onClick={() => location.assign(`${liveNode.value}/change-password`)}>
                <Icon name="door" />
                {t.shell.changePassword}
              </button>
            )}
            {currentUser.value?.controlled ? (
              <button type="button" onClick={signOut}>
                <Icon name="out" />
                {t.shell.signOut}
              </button>
            ) : (
              <ViewAsPicker />
            )}
            <hr />
            <a href={`${liveNode.value}/manual/`} target="_blank" rel="noopener" onClick={close}>
              <Icon name="book" />
              {t.shell.manual}
            </a>
            <button
              type="button"
              onClick={() => {
                close();
                location.hash = routeUrl("did");
              }}
            >
              <Icon name="command" />
              {t.copy.script}
            </button>
            {agent && (
              <button
                type="button"
                onClick={() => {
                  close();
                  location.hash = routeUrl("people", agent.id);
                }}
              >
                <Icon name="people" />
                {t.sending.preferences.open}
              </button>
            )}
            {agent && <NotificationSwitches class="set" />}
            <label class="set">
              {t.userMenu.shortcuts}
              <input
                type="checkbox"
                checked={shortcutsEnabled.value}
                onChange={(event) => setShortcutsEnabled(event.currentTarget.checked)}
              />
            </label>
            <MenuChoice
              name={t.shell.theme}
              value={theme.value}
              options={themes.map((theme) => [theme, t.shell.themes[theme]])}
              onSelect={(item) => setTheme(item as typeof theme.value)}
            />
            <MenuChoice name={t.shell.language} value={t.language} options={Object.entries(languages)} onSelect={setLanguage} />
          </>
        )}
      </Menu>
    </div>
  );
}

/** The navigation items that do not fit on a phone. */
function OverflowNavigation({ onClose }: { onClose: () => void }) {
  const rest = navigationEntries().slice(phoneNavItemCount);
  const link = (screen: NavEntry) => (
    <a
      key={screen.route}
      class="to"
      href={routeUrl(screen.route)}
      aria-current={screen.route === route.value[0] ? "page" : undefined}
      onClick={onClose}
    >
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
function ViewAsPicker() {
  const [text, setText] = useState("");
  const found = [...agents.value.values()].filter((agent) => matchesSearch(agent.name, text)).slice(0, 50);
  return (
    <>
      <p class="small dim">{t.shell.viewAs}</p>
      {agents.value.size > 8 && (
        <input
          aria-label={t.shell.search}
          placeholder={t.shell.search}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      )}
      <div class="choices">
        <button type="button" aria-pressed={!currentAgentId()} onClick={() => viewAs("")}>
          <Icon name="people" />
          {t.shell.nobody}
        </button>
        {found.map((agent) => (
          <button key={agent.id} type="button" aria-pressed={agent.id === currentAgentId()} onClick={() => viewAs(agent.id)}>
            <StatusIcon status={agent.presence.status} />
            <span class="cut">{agentName(agent.id)}</span>
          </button>
        ))}
      </div>
    </>
  );
}
