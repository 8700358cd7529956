import { t } from "../texts";
import { type CsvTable, formatCsv } from "./csv";
import { Icon } from "./Icon";

/** Downloads a table. `fileName` has no extension. */
export function saveCsv(fileName: string, table: CsvTable): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([formatCsv(table, t.language)], { type: "text/csv" }));
  link.download = `${fileName.toLowerCase().replace(/[^\p{L}\p{N}_]+/gu, "-")}.csv`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** Saves a table that the page shows as a CSV file. It sends no request, so the file has exactly the figures on the screen. */
export function CsvExportButton({ fileName, table }: { fileName: string; table: () => CsvTable }) {
  return (
    <button type="button" class="button" onClick={() => saveCsv(fileName, table())}>
      <Icon name="download" />
      {t.reports.download}
    </button>
  );
}
