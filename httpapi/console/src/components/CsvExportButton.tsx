import { t } from "../texts";
import { type CsvTable, formatCsv } from "./csv";
import { Icon } from "./Icon";

/** Saves a table that the page shows as a CSV file. It sends no request, so the file has exactly the figures on the screen. */
export function CsvExportButton({ fileName, table }: { fileName: string; table: () => CsvTable }) {
  const save = () => {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([formatCsv(table(), t.language)], { type: "text/csv" }));
    link.download = `${fileName.toLowerCase().replace(/[^\p{L}\p{N}_]+/gu, "-")}.csv`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  };
  return (
    <button type="button" class="button" onClick={save}>
      <Icon name="down" />
      {t.reports.download}
    </button>
  );
}
