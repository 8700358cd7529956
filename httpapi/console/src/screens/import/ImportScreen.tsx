import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import type { ImportRequest } from "../../../client/rondo";
import { hasPermission } from "../../data/api";
import { canAdminister } from "../../data/roles";
import { useTextDraft } from "../../data/textDraft";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { ImportPreview } from "./ImportPreview";
import { encodeFile, type ImportKind } from "./requests";

/** Outside the component, so that a user can leave to create a missing team and come back. */
const sources = { agents: signal<ImportRequest>(), contacts: signal<ImportRequest>() };

/** The server's limit. Checking it here saves the upload. */
const maxBytes = 20 << 20;

/** Imports agents or contacts from a spreadsheet: choose a file, check the columns and the preview, and import. */
export function ImportScreen({ rest: [segment] }: { rest: string[] }) {
  const kind = segment === "agents" ? "agents" : "contacts";
  return <ImportSteps key={kind} kind={kind} />;
}

function ImportSteps({ kind }: { kind: ImportKind }) {
  const texts = t.imports;
  const [pasted, setPasted] = useTextDraft(`import ${kind}`);
  const [error, setError] = useState("");
  const list = routeUrl(kind === "agents" ? "people" : "contacts");
  const source = sources[kind].value;
  const setSource = (next?: ImportRequest) => {
    setError("");
    sources[kind].value = next;
  };
  const read = (file: Blob) => {
    if (file.size > maxBytes) return setError(texts.tooLarge);
    encodeFile(file).then(
      (encoded) => setSource({ file: encoded }),
      () => setError(t.actions.failed),
    );
  };
  const reject = (message: string) => {
    setSource();
    setError(message);
  };
  const allowed = kind === "agents" ? canAdminister() : hasPermission("contacts.write");
  return (
    <div class="import">
      <header class="head">
        <h1>
          <a class="link dim" href={list}>
            {t[kind].title}
          </a>
          <span class="dim"> / </span>
          {texts.title}
        </h1>
        {source && (
          <button type="button" class="button end" onClick={() => setSource()}>
            {texts.otherFile}
          </button>
        )}
      </header>
      {!allowed && <p class="empty">{texts.notAllowed}</p>}
      {allowed && !source && <SheetInput kind={kind} pasted={pasted} error={error} onPaste={setPasted} onChoose={read} />}
      {allowed && source && (
        <ImportPreview
          kind={kind}
          request={source}
          listUrl={list}
          onChange={setSource}
          onRead={() => setPasted("")}
          onUnreadable={reject}
        />
      )}
    </div>
  );
}

interface InputProps {
  kind: ImportKind;
  pasted: string;
  error: string;
  onPaste: (text: string) => void;
  onChoose: (file: Blob) => void;
}

function SheetInput({ kind, pasted, error, onPaste, onChoose }: InputProps) {
  const texts = t.imports;
  const choose = (input: HTMLInputElement) => {
    const file = input.files?.[0];
    if (file) onChoose(file);
    input.value = ""; // so that the same file can be chosen again after a fix
  };
  return (
    <div class="field-stack">
      <p class="soft">{texts.about[kind]}</p>
      <label>
        {texts.file}
        <input type="file" accept=".xlsx,.csv,.tsv,.txt,.zip,text/csv" onChange={(event) => choose(event.currentTarget)} />
      </label>
      <label>
        {texts.paste}
        <textarea rows={7} placeholder={texts.example[kind]} value={pasted} onInput={(event) => onPaste(event.currentTarget.value)} />
      </label>
      {error && (
        <p class="late" role="alert">
          {error}
        </p>
      )}
      <p>
        <button type="button" class="button main" onClick={() => onChoose(new Blob([pasted]))}>
          {texts.showPreview}
        </button>
      </p>
    </div>
  );
}
