// Reads CSV as spreadsheet applications save them, and cells copied from them.

export interface SheetRow {
  /** The row's number in a spreadsheet application, starting at 1. */
  number: number;
  cells: string[];
}

/** A sheet of a workbook, or a CSV file. */
export interface Table {
  name: string;
  rows: SheetRow[];
}

/** Thrown for input that is not a table. */
export class UnreadableSheet extends Error {
  constructor(
    readonly reason: "binary" | "unclosedQuote",
    readonly row = 0,
  ) {
    super(reason);
  }
}

/** Decodes UTF-8 or UTF-16, and otherwise Windows-1252, in which Excel saves plain CSV in Western locales. */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xd0 && second === 0xcf) throw new UnreadableSheet("binary"); // .xls, or a workbook with a password
  if ((first === 0xff && second === 0xfe) || second === 0) return new TextDecoder("utf-16le").decode(bytes);
  if ((first === 0xfe && second === 0xff) || first === 0) return new TextDecoder("utf-16be").decode(bytes);
  if (bytes.includes(0)) throw new UnreadableSheet("binary");
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

/** Returns the most frequent separator of the first line that has one. Tabs win, because copied cells are not quoted. */
function detectSeparator(text: string): string {
  const line = /^.*[\t;,].*$/m.exec(text.slice(0, 65_536).replace(/"[^"]*"/g, ""))?.[0] ?? "";
  if (line.includes("\t")) return "\t";
  return line.split(";").length > line.split(",").length ? ";" : ",";
}

/** Splits text into rows, and leaves out the empty ones. */
export function parseSheet(input: string): SheetRow[] {
  const [preamble = "", declared] = /^\ufeff?(?:sep=([\t;,|])\r?\n)?/.exec(input) ?? [];
  const text = input.slice(preamble.length);
  const separator = declared ?? detectSeparator(text);
  const cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)")?([^${separator}\\r\\n]*)(\\r\\n|[^]|$)`, "y");
  const rows: SheetRow[] = [];
  for (let number = 1, cells: string[] = []; ; ) {
    const [, quoted, plain = "", end] = cell.exec(text) ?? [];
    if (quoted === undefined && plain.startsWith('"')) throw new UnreadableSheet("unclosedQuote", number);
    cells.push(((quoted?.replaceAll('""', '"') ?? "") + plain).trim());
    if (end === separator) continue;
    if (cells.some(Boolean)) rows.push({ number, cells });
    if (!end) return rows;
    number++;
    cells = [];
  }
}
