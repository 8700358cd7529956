import { decodeText, parseSheet, type Table, UnreadableSheet } from "./spreadsheet";

/** Reads a workbook or a CSV file, whatever its name. */
export async function readTables(bytes: Uint8Array): Promise<Table[]> {
  const isZip = bytes[0] === 0x50 && bytes[1] === 0x4b && bytes[2] === 3;
  if (!isZip) return [{ name: "", rows: parseSheet(decodeText(bytes)) }];
  const { readWorkbook } = await import("./workbook");
  return readWorkbook(bytes).catch(() => Promise.reject(new UnreadableSheet("binary")));
}
