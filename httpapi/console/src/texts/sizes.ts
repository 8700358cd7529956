import { t } from ".";

const units = ["B", "KiB", "MiB", "GiB", "TiB"];

/** Formats a number of bytes with a binary unit. */
export function formatBytes(bytes: number): string {
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** power;
  return `${value.toLocaleString(t.language, { maximumFractionDigits: value < 10 && power ? 1 : 0 })} ${units[power]}`;
}
