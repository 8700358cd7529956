import { useState } from "preact/hooks";
import { CopyableText } from "../../components/CopyableText";
import { InlineLabel, Select } from "../../components/formControls";
import { liveNode } from "../../data/api";
import { toCliCommand } from "../../data/command";
import entries from "../../data/commands.json";
import { toCurlCommand } from "../../data/curl";
import { writeLog } from "../../data/writeLog";
import { t } from "../../texts";

/** Shows all changes made from this tab as a shell script. */
export function ChangeScript() {
  const [format, setFormat] = useState<"rondo" | "curl">("rondo");
  const lines = writeLog.value.map((request) => (format === "rondo" && toCliCommand(request, entries)) || toCurlCommand(request));
  const text = format === "rondo" ? [`export RONDO_SERVERS=${liveNode.value}`, ...lines].join("\n") : lines.join("\n");
  return (
    <>
      <header class="head">
        <h1>{t.copy.script}</h1>
        <p class="soft">{lines.length ? t.copy.scriptDescription : t.copy.scriptEmpty}</p>
      </header>
      {lines.length > 0 && (
        <>
          <p class="row">
            <InlineLabel name={t.copy.format}>
              <Select value={format} options={{ rondo: "rondo", curl: "curl" }} onSelect={setFormat} />
            </InlineLabel>
          </p>
          <CopyableText name={t.copy.all} text={text} />
          {format === "rondo" && <p class="small dim">{t.copy.scriptRest}</p>}
        </>
      )}
    </>
  );
}
