import { liveNode } from "../data/api";
import { toCliCommand } from "../data/command";
import entries from "../data/commands.json";
import { toCurlCommand } from "../data/curl";
import type { RequestDescription } from "../data/requestDescription";
import { interpolate, t } from "../texts";
import { CopyableText } from "./CopyableText";
import { Icon } from "./Icon";
import { Menu } from "./Menu";

/** A menu that shows a change as a shell command. */
export function CopyAsCommandMenu({ request }: { request: RequestDescription }) {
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
      {() => <ShellCommands request={request} />}
    </Menu>
  );
}

/** Shows a change as both a curl and a CLI command. */
function ShellCommands({ request }: { request: RequestDescription }) {
  const command = toCliCommand(request, entries);
  return (
    <>
      <CopyableText name={t.copy.curl} text={toCurlCommand(request)} />
      {command && <CopyableText name={t.copy.rondo} text={command} />}
      <p class="small dim">{command ? interpolate(t.copy.servers, { node: liveNode.value }) : t.copy.none}</p>
    </>
  );
}
