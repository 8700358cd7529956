import type { ComponentChildren } from "preact";
import { t } from "../../texts";
import { Icon } from "../Icon";
import { Menu } from "../Menu";

interface ActionsProps {
  historyUrl: string;
  /** The entries of the menu. Without them, there is none. */
  children: ((close: () => void) => ComponentChildren) | false;
}

/** The actions in the header of a team or an inbox. */
export function PageActions({ historyUrl, children }: ActionsProps) {
  const texts = t.settingsPage;
  return (
    <span class="row end page-actions">
      <a class="button" href={historyUrl}>
        <Icon name="clock" />
        {texts.history}
      </a>
      {children && (
        <Menu class="button icon-only" name={texts.actions} button={<IconLabel name={texts.actions} />}>
          {children}
        </Menu>
      )}
    </span>
  );
}

/** The content of a button that opens a menu of actions. */
export const IconLabel = ({ name }: { name: string }) => (
  <>
    <Icon name="more" />
    <span class="unseen">{name}</span>
  </>
);

/** Takes the place of the settings, as History does. */
export function Subpage({ backUrl, children }: { backUrl: string; children: ComponentChildren }) {
  return (
    <div class="subpage">
      <a class="link soft" href={backUrl}>
        {t.settingsPage.back}
      </a>
      {children}
    </div>
  );
}
