import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Contact } from "../../client/rondo";
import { runAction } from "../data/actions";
import { hasPermission } from "../data/api";
import { contactName, findDuplicates, searchOtherContacts } from "../data/contacts";
import { useLive } from "../data/live";
import { interpolate, t } from "../texts";
import { Menu } from "./Menu";
import { SearchField } from "./SearchField";

/** The buttons that merge, block and erase a contact. */
export function ContactActions({ contact }: { contact: Contact }) {
  if (contact.erased_at) return null;
  const texts = t.contacts;
  const path = { id: contact.id };
  const placeholders = { customer: contactName(contact) };
  const block = (blocked: boolean) =>
    runAction(
      "PATCH /v1/contacts/{id}",
      { path, body: { blocked } },
      { successMessage: interpolate(blocked ? texts.wasBlocked : texts.wasUnblocked, placeholders) },
    );
  const erase = () => runAction("POST /v1/contacts/{id}/erase", { path }, { successMessage: texts.wasErased });
  return (
    <>
      {hasPermission("contacts.erase") && (
        <Menu name={texts.merge} button={texts.merge}>
          {(close) => <DuplicateSearch contact={contact} onClose={close} />}
        </Menu>
      )}
      {hasPermission("contacts.write") &&
        (contact.blocked ? (
          <button type="button" class="button" onClick={() => block(false)}>
            {texts.unblock}
          </button>
        ) : (
          <ConfirmButton
            name={texts.block}
            question={interpolate(texts.blocking, placeholders)}
            confirmLabel={texts.blockNow}
            run={() => block(true)}
          />
        ))}
      {hasPermission("contacts.erase") && (
        <ConfirmButton name={texts.erase} question={interpolate(texts.erasing, placeholders)} confirmLabel={texts.eraseNow} run={erase} />
      )}
    </>
  );
}

interface Confirmation {
  question: string;
  /** The label of the button that confirms. */
  confirmLabel: string;
  run: () => unknown;
}

/** A button that asks before it runs an action. */
export const ConfirmButton = ({
  name,
  button = name,
  hotkey,
  ...question
}: Confirmation & { name: string; button?: ComponentChildren; hotkey?: string }) => (
  <Menu name={name} button={button} hotkey={hotkey}>
    {(close) => <ConfirmPrompt {...question} onClose={close} />}
  </Menu>
);

/** Cancel comes first and receives the focus, so that pressing Enter twice changes nothing. */
function ConfirmPrompt({ question, confirmLabel, run, onClose }: Confirmation & { onClose: () => void }) {
  const cancel = useRef<HTMLButtonElement>(null);
  useEffect(() => cancel.current?.focus(), []);
  const confirm = () => {
    onClose();
    run();
  };
  return (
    <div class="menu-form">
      <p>{question}</p>
      <button type="button" class="button" ref={cancel} onClick={onClose}>
        {t.lists.cancel}
      </button>
      <button type="button" class="button main" onClick={confirm}>
        {confirmLabel}
      </button>
    </div>
  );
}

/** The confirmation for merging one contact into another. */
export function mergeConfirmation(into: Contact, from: Contact): Confirmation {
  const label = (contact: Contact) => [...new Set([contactName(contact), contact.addresses[0]])].filter(Boolean).join(", ");
  const placeholders = { into: label(into), from: label(from) };
  const values = ({ language, region, fields }: Contact): Record<string, string | null> => ({
    [t.details.language]: language,
    [t.details.region]: region,
    ...fields,
  });
  const kept = values(into);
  const dropped = Object.entries(values(from)).flatMap(([field, value]) =>
    value && kept[field] && kept[field] !== value ? interpolate(t.contacts.mergeDrops, { field, value, kept: kept[field] }) : [],
  );
  return {
    question: [interpolate(t.contacts.merging, placeholders), ...dropped].join(" "),
    confirmLabel: t.contacts.mergeNow,
    run: () =>
      runAction(
        "POST /v1/contacts/{id}/merge",
        { path: { id: into.id }, body: { from: from.id } },
        { successMessage: t.contacts.wasMerged },
      ),
  };
}

function DuplicateSearch({ contact, onClose }: { contact: Contact; onClose: () => void }) {
  const [text, setText] = useState("");
  const [from, setFrom] = useState<Contact>();
  const found = useLive(`others ${text}`, () => (text ? searchOtherContacts(contact, text) : findDuplicates(contact)), []).value;
  if (from) return <ConfirmPrompt {...mergeConfirmation(contact, from)} onClose={onClose} />;
  return (
    <>
      <SearchField name={t.contacts.search} value={text} onChange={setText} />
      <div class="choices">
        {found?.map((other) => (
          <button key={other.id} type="button" onClick={() => setFrom(other)}>
            <span class="cut">
              <bdi>{contactName(other)}</bdi> <bdi class="small dim">{other.addresses[0]}</bdi>
            </span>
          </button>
        ))}
        {found?.length === 0 && <p class="small dim">{text ? t.search.count(0) : t.contacts.searchDuplicate}</p>}
      </div>
    </>
  );
}
