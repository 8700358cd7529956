import { useState } from "preact/hooks";
import { wordsOf } from "../../data/draft";
import { CopyText } from "../../parts/CopyText";
import { t } from "../../texts";
import type { SetUpProps } from "./form";
import { addressOf, entriesOf, wordOf } from "./providers";
import { SetSince } from "./Secret";
import { SettingFields } from "./SettingFields";
import { shownSecret } from "./shownOnce";
import { makeWord } from "./word";

/** Shows the values to enter at the provider. */
export function Address({ connector, draft, again }: SetUpProps) {
  const words = t.connections.in;
  const { id, kind } = connector;
  const seen = { ...connector, settings: draft.form.settings };
  const word = shownSecret(`connectors/${id}`);
  const entries = Object.entries(entriesOf(seen, word));
  const open = reachable(addressOf(seen));
  const other = (
    <div>
      <p class={open ? "small dim" : ""}>{open ? words.public : words.notPublic}</p>
      <SettingFields kind={kind} names={["address"]} draft={draft} />
    </div>
  );
  const first = !reachable(addressOf(connector)); // ask for the public URL before offering one that cannot work
  return (
    <>
      {first && other}
      <p>{words.where[kind]}</p>
      {entries.map(([name, text]) => text && <CopyText key={name} name={words.copies[name] ?? name} text={text} />)}
      {entries.some(([, text]) => !text) && <MakeWord connector={connector} again={again} />}
      {word && <p class="small">{words.shownOnce}</p>}
      {words.afterwards[kind] && <p>{words.afterwards[kind]}</p>}
      {!first && other}
    </>
  );
}

/** Reports whether a provider can call a URL, which must be HTTPS and not local. */
const reachable = (address: string) => /^https:\/\/(?!localhost\b|127\.|10\.|192\.168\.|\[)/.test(address);

/** A verification token cannot be shown again, so offer to generate a new one. */
function MakeWord({ connector, again }: Pick<SetUpProps, "connector" | "again">) {
  const words = t.connections.in;
  const [wrong, setWrong] = useState("");
  const name = wordOf[connector.kind] ?? "";
  const there = connector.secrets_set.some((one) => one.name === name);
  const make = async () => {
    setWrong("");
    await makeWord(connector).catch((error) => setWrong(wordsOf(error)));
    again();
  };
  return (
    <div>
      <p class="row wrap">
        <span class="grow">{there ? words.wordHidden : words.wordNeeded}</span>
        <button type="button" class="button" onClick={make}>
          {there ? words.makeNew : words.make}
        </button>
      </p>
      <SetSince connector={connector} name={name} />
      <p class="wrong" role="alert">
        {wrong}
      </p>
    </div>
  );
}
