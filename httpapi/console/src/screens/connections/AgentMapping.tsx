import type { ComponentChildren } from "preact";
import type { HelpDesk } from "../../../client/rondo";
import { AgentLink } from "../../components/AgentLink";
import { agents } from "../../data/directory";
import { t } from "../../texts";

/** Shows which help desk users match an agent by email address. */
export function AgentMapping({ desk: { matched, only_here: here, only_there: there } }: { desk: HelpDesk }) {
  const texts = t.connections.desk;
  const people = here.filter((id) => agents.value.get(id)?.kind !== "bot");
  return (
    <>
      <h3>{texts.people}</h3>
      <p class="soft">
        {texts.matched(matched.length)} {people.length + there.length > 0 && texts.description}
      </p>
      <CollapsedNames name={texts.onlyHere} names={people.map((id) => <AgentLink key={id} id={id} />)} />
      <CollapsedNames
        name={texts.onlyThere}
        names={there.map((deskAgent) => (
          <bdi key={deskAgent.id}>{[deskAgent.name, deskAgent.email].filter(Boolean).join(", ") || deskAgent.id}</bdi>
        ))}
      />
    </>
  );
}

const max = 12;

/** Shows the first few names, with the rest collapsed. */
function CollapsedNames({ name, names }: { name: string; names: ComponentChildren[] }) {
  if (!names.length) return null;
  const tags = (some: ComponentChildren[]) => (
    <ul class="some">
      {some.map((item, index) => (
        <li key={index}>{item}</li>
      ))}
    </ul>
  );
  return (
    <div class="counterparts">
      <p>{name}</p>
      {tags(names.slice(0, max))}
      {names.length > max && (
        <details>
          <summary>{t.connections.desk.more(names.length - max)}</summary>
          {tags(names.slice(max))}
        </details>
      )}
    </div>
  );
}
