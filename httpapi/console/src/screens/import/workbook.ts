// Reads .xlsx files. The library is large, so import this file on demand.

import { readXlsx } from "hucre/xlsx";
import type { Table } from "./spreadsheet";

/** Excel keeps 15 digits of a number. */
const exactBelow = 1e15;

/**
 * A phone number keeps the plus and the leading zeros that its format shows. One that has lost digits is in scientific
 * notation, so that its row is rejected.
 */
function formatNumber(n: number, format: string): string {
  if (Math.abs(n) >= exactBelow) return n.toExponential().toUpperCase();
  if (n < 0 || !Number.isInteger(n)) return String(Number(n.toPrecision(15)));
  const pattern = (format.split(";")[0] ?? "").replace(/\[[^\]]*\]|[_*].|[\\"() -]/g, "");
  const [, prefix = "", digits = ""] = /^(\+)?([0#]+)$/.exec(pattern) ?? [];
  return prefix + String(n).padStart(digits.replace(/^#+/, "").length, "0");
}

function formatCell(value: unknown, format = ""): string {
  if (typeof value === "number") return formatNumber(value, format);
  if (value instanceof Date) return value.toISOString().replace(/T00:00:00.000Z$|\.\d+Z$/, "");
  return String(value ?? "").trim();
}

/** Returns the visible sheets of a workbook, without their empty rows. */
export async function readWorkbook(bytes: Uint8Array): Promise<Table[]> {
  const { sheets } = await readXlsx(bytes, { readStyles: true });
  return sheets
    .filter((sheet) => !sheet.hidden && !sheet.veryHidden)
    .map(({ name, rows, cells: details }) => ({
      name,
      rows: rows.flatMap((values, row) => {
        const cells = values.map((value, column) => formatCell(value, details?.get(`${row},${column}`)?.style?.numFmt));
        return cells.some(Boolean) ? [{ number: row + 1, cells }] : [];
      }),
    }));
}
