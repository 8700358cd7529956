export type CsvTable = (string | number | null)[][];

/**
 * Formats a table as Excel expects it in a language: with a byte order mark, and with semicolons where the decimal mark is a comma.
 * Text that a spreadsheet would run as a formula gets a leading apostrophe. Text with either separator is quoted.
 */
export function formatCsv(table: CsvTable, language: string): string {
  const decimalComma = (0.5).toLocaleString(language).includes(",");
  const formatCell = (cell: CsvTable[number][number]) => {
    if (typeof cell === "number") return String(Math.round(cell * 100) / 100).replace(".", decimalComma ? "," : ".");
    const text = (cell ?? "").replace(/^(?=\s*[-+=@＝＋－＠]|[\t\r])/, "'");
    return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  };
  return `\ufeff${table.map((row) => `${row.map(formatCell).join(decimalComma ? ";" : ",")}\r\n`).join("")}`;
}
