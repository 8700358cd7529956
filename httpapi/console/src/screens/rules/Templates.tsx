import type { Template } from "../../../client/rondo";
import { EditableTitle } from "../../components/EditableTitle";
import { Interpolate } from "../../components/Interpolate";
import { Tile, TileGroup } from "../../components/Tiles";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";

export const templateTitle = ({ name, title }: Template) => t.rules.templates[name]?.title ?? title;
export const templateDescription = ({ name, sentence }: Template) => t.rules.templates[name]?.sentence ?? sentence;

/** Round robin is a setting of the inbox, so these get no tile. They only start a rule with conditions of its own. */
const roundRobinTemplates = ["round-robin", "round-robin-online"];

const groups = {
  share: ["least-open", "by-shift", "office-hours"],
  request: ["by-keyword", "by-source", "automatic-replies"],
  customer: [
    "by-language",
    "language-teams",
    "by-country",
    "by-region",
    "vip",
    "new-and-returning",
    "dedicated-agent",
    "agent-from-field",
    "tag-team",
  ],
  leads: ["qualified-leads", "form-leads", "leads-by-source"],
  followUp: ["unassign-after-close", "prompt-transfer", "next-shift", "escalate"],
};

/** A newer node may have templates that are in no group. */
const groupOf = ({ name }: Template) => Object.entries(groups).find(([, names]) => names.includes(name))?.[0] ?? "other";

function RoundRobinHint() {
  const channels = (
    <a class="link" href={routeUrl("inboxes")}>
      {t.inboxes.title}
    </a>
  );
  const [all, online] = roundRobinTemplates.map((name) => (
    <a key={name} class="link" href={routeUrl("rules", "new", name)}>
      {t.rules.templates[name]?.title}
    </a>
  ));
  return (
    <p class="soft">
      <Interpolate text={t.rules.roundRobinHint} values={{ channels, all, online }} />
    </p>
  );
}

/** The first step of a new rule: the templates, by purpose. */
export function Templates({ templates }: { templates: Template[] }) {
  return (
    <section>
      <header class="head">
        <EditableTitle backLink={["rules", t.rules.title]} name={t.forms.rules.create} onChange={undefined} />
        <a class="button end" href={routeUrl("rules", "new", "blank")}>
          {t.rules.fromScratch}
        </a>
      </header>
      <h2>{t.rules.fromTemplate}</h2>
      <RoundRobinHint />
      {Object.entries(t.forms.rules.groups).map(([group, title]) => {
        const members = templates.filter((template) => groupOf(template) === group && !roundRobinTemplates.includes(template.name));
        return (
          members.length > 0 && (
            <TileGroup key={group} title={title}>
              {members.map((template) => (
                <Tile
                  key={template.name}
                  href={routeUrl("rules", "new", template.name)}
                  title={templateTitle(template)}
                  description={templateDescription(template)}
                />
              ))}
            </TileGroup>
          )
        );
      })}
    </section>
  );
}
