import { Icon } from "../components/Icon";
import { useModal } from "../components/useModal";
import { t } from "../texts";
import { navigationEntries } from "./screens";
import { setShortcutsEnabled, shortcutSheetOpen, shortcutsEnabled } from "./shortcuts";

/** Lists the shortcuts by group. A space separates the keys of one shortcut. */
function shortcutGroups(): Array<[string, Array<[keys: string, action: string]>]> {
  const { keys, next, previous } = t.workspace;
  return [
    [
      keys.inList,
      [
        ["J", next],
        ["K", previous],
        ["Enter", keys.open],
        ["X", keys.select],
      ],
    ],
    [
      keys.inConversation,
      [
        ["J", next],
        ["K", previous],
        ["Esc", t.inbox.back],
        ["C", t.actions.claim],
        ["O", t.requests.reply],
        ["N", keys.note],
        [`${keys.control} Enter`, t.details.addNote],
        ["P", t.actions.transfer],
        ["S", t.actions.snooze],
        ["F", t.actions.follow],
        ["E", keys.close],
      ],
    ],
    [
      keys.everywhere,
      [
        ["A", keys.accept],
        ["D", keys.decline],
        ["W", t.quotas.endWrapUp],
        ["M", t.userMenu.status],
        ["Z", t.actions.undo],
        ["/", t.shell.search],
        ["↑ ↓", keys.menu],
        ["?", t.userMenu.shortcuts],
      ],
    ],
    [
      t.search.screens,
      [["G I", keys.mine], ...navigationEntries().map(({ nav, title }): [string, string] => [`G ${nav.key.toUpperCase()}`, title()])],
    ],
  ];
}

/** The list of keyboard shortcuts, and the switch that turns them off. */
export const ShortcutSheet = () => (shortcutSheetOpen.value ? <ShortcutDialog /> : null);

function ShortcutDialog() {
  const dialog = useModal();
  const onClose = () => {
    shortcutSheetOpen.value = false;
  };
  return (
    <dialog ref={dialog} class="shortcut-sheet" aria-label={t.userMenu.shortcuts} onClose={onClose}>
      <div class="row">
        <h2 class="grow">{t.userMenu.shortcuts}</h2>
        <button type="button" class="button plain icon-only" aria-label={t.frame.dismiss} onClick={() => dialog.current?.close()}>
          <Icon name="close" />
        </button>
      </div>
      <div class="groups">
        {shortcutGroups().map(([name, shortcuts]) => (
          <section key={name}>
            <h3 class="small dim">{name}</h3>
            <dl>
              {shortcuts.map(([keys, action]) => (
                <div key={keys} class="row">
                  <dt class="grow">{action}</dt>
                  <dd class="row">
                    {keys.split(" ").map((key) => (
                      <kbd key={key}>{key}</kbd>
                    ))}
                  </dd>
                </div>
              ))}
            </dl>
          </section>
        ))}
      </div>
      <label class="row">
        <input type="checkbox" checked={shortcutsEnabled.value} onChange={(event) => setShortcutsEnabled(event.currentTarget.checked)} />
        {t.workspace.keys.enabled}
      </label>
    </dialog>
  );
}
