import { useEffect, useState } from "preact/hooks";
import { liveNode } from "../data/api";
import { type CliSyntax, toCliCommand } from "../data/command";
import { toCurlCommand } from "../data/curl";
import type { RequestDescription } from "../data/requestDescription";
import { interpolate, t } from "../texts";
import { CopyableText } from "./CopyableText";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

/** A menu that shows a change as a shell command. */
export function CopyAsCommandMenu({ request }: { request: RequestDescription }) {
  const [table, setTable] = useState<{ default: CliSyntax[] }>(); // too large for the initial load
  useEffect(() => void import("../data/commands.json").then(setTable, () => undefined), []);
  return (
    <Menu
      class="button plain icon-only"
      name={t.copy.title}
      button={
        <>
          <Icon name="command" />
          <span class="unseen">{t.copy.title}</span>
        </>
      }
    >
      {() => <ShellCommands request={request} entries={table?.default} />}
    </Menu>
  );
}

/** Shows a change as both a curl and a CLI command. */
function ShellCommands({ request, entries }: { request: RequestDescription; entries: CliSyntax[] | undefined }) {
  const command = entries && toCliCommand(request, entries);
  return (
    <>
      <CopyableText name={t.copy.curl} text={toCurlCommand(request)} />
      {command && <CopyableText name={t.copy.rondo} text={command} />}
      {entries && <p class="small dim">{command ? interpolate(t.copy.servers, { node: liveNode.value }) : t.copy.none}</p>}
    </>
  );
}
