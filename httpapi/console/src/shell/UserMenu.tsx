import { useState } from "preact/hooks";
import { Avatar, StatusIcon } from "../components/Avatar";
import { Icon } from "../components/Icon";
import { Menu } from "../components/Menu";
import { currentAgentId, currentUser, liveNode, signOut } from "../data/api";
import { agentName, agents, selectableAgents } from "../data/directory";
import { formatError } from "../data/errors";
import { canAdminister } from "../data/roles";
import { matchesSearch } from "../data/search";
import { viewAs } from "../data/viewAs";
import { interpolate, languages, setLanguage, t } from "../texts";
import { MenuChoice } from "./MenuChoice";
import { route, routeUrl } from "./route";
import { SignOutDialog, staysAvailable } from "./SignOutDialog";
import { findScreen, isSetting, type NavEntry, navigationEntries, phoneNavItemCount } from "./screens";
import { openShortcutSheet } from "./shortcuts";
import { setTheme, theme, themes } from "./theme";
import { showToast } from "./toast";

/** The user menu: account and display settings. */
export function UserMenu() {
  const agent = agents.value.get(currentAgentId());
  const name = agent?.name ?? currentUser.value?.name ?? t.shell.selectAgent;
  const [signingOut, setSigningOut] = useState(false);
  const startSignOut = (closeMenu: () => void) => {
    closeMenu();
    if (agent && staysAvailable(agent)) setSigningOut(true);
    else void signOut().catch((error) => showToast(formatError(error)));
  };
  return (
    <div class="me">
      <Menu
        name={currentUser.value?.controlled ? name : t.shell.viewingAs}
        class="button wide"
        button={
          <>
            {agent ? <Avatar agent={agent.id} /> : <Icon name="people" />}
            <span class="cut grow start roomy" dir="auto">
              {name}
            </span>
            <Icon name="more" />
            <span class="phone">{t.shell.more}</span>
          </>
        }
      >
        {(close) => (
          <>
            <OverflowNavigation onClose={close} />
            {currentUser.value?.signed_in && <p class="small dim">{interpolate(t.frame.signInId, { id: currentAgentId() })}</p>}
            {currentUser.value?.signed_in && (
              <button type="button" onClick={() => location.assign(`${liveNode.value}/change-password`)}>
                <Icon name="door" />
                {t.shell.changePassword}
              </button>
            )}
            {currentUser.value?.controlled ? (
              <button type="button" onClick={() => startSignOut(close)}>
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
            {canAdminister() && (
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
            )}
            {agent && (
              <button
                type="button"
                onClick={() => {
                  close();
                  location.hash = routeUrl("people", agent.id, "notifications");
                }}
              >
                <Icon name="people" />
                {t.sending.preferences.open}
              </button>
            )}
            <button
              type="button"
              onClick={() => {
                close();
                openShortcutSheet();
              }}
            >
              <Icon name="keyboard" />
              {t.userMenu.shortcuts}
            </button>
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
      {signingOut && <SignOutDialog onClose={() => setSigningOut(false)} />}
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
      {currentAgentId() && findScreen("notifications") && (
        <a class="to" href={routeUrl("notifications")} onClick={onClose}>
          <Icon name="bell" />
          {t.inbox.notifications}
        </a>
      )}
      {rest.some(isSetting) && <p class="small dim">{t.frame.settings}</p>}
      {rest.filter(isSetting).map(link)}
    </nav>
  );
}

/** The "View as" selector, shown while access control is off. */
function ViewAsPicker() {
  const [text, setText] = useState("");
  const found = selectableAgents()
    .filter((agent) => matchesSearch(agent.name, text))
    .slice(0, 50);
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
            <span class="cut" dir="auto">
              {agentName(agent.id)}
            </span>
          </button>
        ))}
      </div>
    </>
  );
}
