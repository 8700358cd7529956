import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { Select } from "../../components/formControls";
import { hasPermission } from "../../data/api";
import { canAdminister } from "../../data/roles";
import { useTextDraft } from "../../data/textDraft";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { fieldsOf, findHeaderIndex, guessMapping, type ImportKind, type Mapping } from "./columns";
import { ImportPreview } from "./ImportPreview";
import { decodeText, parseSheet, type SheetRow, UnreadableSheet } from "./spreadsheet";

interface Sheet {
  header: string[];
  rows: SheetRow[];
  mapping: Mapping;
}

/** Outside the component, so that a user can leave to create a missing team and come back. */
const sheets = { agents: signal<Sheet>(), contacts: signal<Sheet>() };

const maxBytes = 20 << 20;

/** Imports agents or contacts from a spreadsheet: choose a file, check the columns and the preview, and import. */
export function ImportScreen({ rest: [segment] }: { rest: string[] }) {
  const kind = segment === "agents" ? "agents" : "contacts";
  const texts = t.imports;
  const list = routeUrl(kind === "agents" ? "people" : "contacts");
  const sheet = sheets[kind].value;
  const setSheet = (next?: Sheet) => {
    sheets[kind].value = next;
  };
  const allowed = kind === "agents" ? canAdminister() : hasPermission("contacts.write");
  return (
    <div class="import" key={kind}>
      <header class="head">
        <h1>
          <a class="link dim" href={list}>
            {t[kind].title}
          </a>
          <span class="dim"> / </span>
          {texts.title}
        </h1>
        {sheet && (
          <button type="button" class="button end" onClick={() => setSheet()}>
            {texts.otherFile}
          </button>
        )}
      </header>
      {!allowed && <p class="empty">{texts.notAllowed}</p>}
      {allowed && !sheet && <SheetInput kind={kind} onRead={setSheet} />}
      {allowed && sheet && (
        <ImportPreview kind={kind} rows={sheet.rows} mapping={sheet.mapping} listUrl={list} onDone={() => setSheet()}>
          <ColumnMapping kind={kind} sheet={sheet} onChange={(mapping) => setSheet({ ...sheet, mapping })} />
        </ImportPreview>
      )}
    </div>
  );
}

function SheetInput({ kind, onRead }: { kind: ImportKind; onRead: (sheet: Sheet) => void }) {
  const texts = t.imports;
  const [pasted, setPasted] = useTextDraft(`import ${kind}`);
  const [error, setError] = useState("");
  const read = async (source: string | File) => {
    if (typeof source !== "string" && source.size > maxBytes) return setError(texts.unreadable.tooLarge);
    try {
      const all = parseSheet(typeof source === "string" ? source : decodeText(new Uint8Array(await source.arrayBuffer())));
      const [header, ...rows] = all.slice(findHeaderIndex(kind, all));
      if (!header || !rows.length) return setError(texts.unreadable.empty);
      setPasted("");
      onRead({ header: header.cells, rows, mapping: guessMapping(kind, header.cells) });
    } catch (error) {
      const { reason, row } = error instanceof UnreadableSheet ? error : new UnreadableSheet("binary");
      setError(interpolate(texts.unreadable[reason], { row: String(row) }));
    }
  };
  const choose = (input: HTMLInputElement) => {
    const file = input.files?.[0];
    if (file) void read(file);
    input.value = ""; // so that the same file can be chosen again after a fix
  };
  return (
    <div class="field-stack">
      <p class="soft">{texts.about[kind]}</p>
      <label>
        {texts.file}
        <input type="file" accept=".csv,.tsv,.txt,text/csv" onChange={(event) => choose(event.currentTarget)} />
      </label>
      <label>
        {texts.paste}
        <textarea rows={7} placeholder={texts.example[kind]} value={pasted} onInput={(event) => setPasted(event.currentTarget.value)} />
      </label>
      {error && (
        <p class="late" role="alert">
          {error}
        </p>
      )}
      <p>
        <button type="button" class="button main" onClick={() => read(pasted)}>
          {texts.showPreview}
        </button>
      </p>
    </div>
  );
}

function ColumnMapping({ kind, sheet, onChange }: { kind: ImportKind; sheet: Sheet; onChange: (mapping: Mapping) => void }) {
  const texts = t.imports;
  const options = { "": texts.skip, ...Object.fromEntries(fieldsOf[kind].map((field) => [field, texts.fields[field]])) };
  return (
    <section>
      <h2>{texts.columns}</h2>
      <ul class="import-columns">
        {sheet.header.map((header, index) => {
          const example = sheet.rows.find((row) => row.cells[index])?.cells[index];
          const name = header || interpolate(texts.column, { number: String(index + 1) });
          if (!example) return null;
          return (
            <li key={index}>
              <b class="cut">{name}</b>
              <bdi class="cut small dim">{example}</bdi>
              <Select<string>
                name={name}
                value={sheet.mapping[index] ?? ""}
                options={options}
                onSelect={(field) => onChange(sheet.mapping.with(index, field as Mapping[number]))}
              />
            </li>
          );
        })}
      </ul>
    </section>
  );
}
