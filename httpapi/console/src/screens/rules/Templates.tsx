import type { Template } from "../../../client/rondo";
import { EditableTitle } from "../../components/EditableTitle";
import type { IconName } from "../../components/Icon";
import { Interpolate } from "../../components/Interpolate";
import { Tile, TileGroup } from "../../components/Tiles";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { texts } from "./texts";

export const templateTitle = ({ name, title }: Template) => t.rules.templates[name]?.title ?? title;
export const templateDescription = ({ name, sentence }: Template) => t.rules.templates[name]?.sentence ?? sentence;

/** Round robin is a setting of the inbox, so these get no tile. They only start a rule with conditions of its own. */
const roundRobinTemplates = ["round-robin", "round-robin-online"];

/** A team's escalation does what this one does, and more. */
const replacedTemplate = "prompt-transfer";

/** The templates that most teams need. They lead the gallery, after the rule by a form's answer. */
const commonTemplates: Record<string, IconName> = {
  "by-keyword": "find",
  "language-teams": "chat",
  "by-country": "globe",
  vip: "contact",
  "office-hours": "clock",
};

const groups = {
  share: ["least-open", "by-shift"],
  request: ["by-source", "automatic-replies"],
  customer: ["by-language", "by-region", "new-and-returning", "dedicated-agent", "agent-from-field", "tag-team"],
  leads: ["qualified-leads", "form-leads", "leads-by-source"],
  followUp: ["unassign-after-close", "next-shift", "escalate"],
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

function TemplateTile({ template }: { template: Template }) {
  const icon = commonTemplates[template.name];
  const href = routeUrl("rules", "new", template.name);
  return <Tile href={href} title={templateTitle(template)} description={templateDescription(template)} {...(icon && { icon })} />;
}

/** The first step of a new rule: the common templates, and then the others by purpose. */
export function Templates({ templates }: { templates: Template[] }) {
  const common = Object.keys(commonTemplates).flatMap((name) => templates.filter((template) => template.name === name));
  const withoutTile = [...roundRobinTemplates, replacedTemplate];
  const others = templates.filter((template) => !common.includes(template) && !withoutTile.includes(template.name));
  return (
    <section class="rule-gallery">
      <header class="head">
        <EditableTitle backLink={["rules", t.rules.title]} name={t.forms.rules.create} onChange={undefined} />
        <a class="button end" href={routeUrl("rules", "new", "blank")}>
          {t.rules.fromScratch}
        </a>
      </header>
      <h2>{t.rules.fromTemplate}</h2>
      <TileGroup title={texts.commonTemplates}>
        <Tile href={routeUrl("rules", "new", "by-answer")} icon="form" {...texts.byAnswer} />
        {common.map((template) => (
          <TemplateTile key={template.name} template={template} />
        ))}
      </TileGroup>
      <RoundRobinHint />
      <div class="part rule-other-templates">
        {Object.entries(t.forms.rules.groups).map(([group, title]) => {
          const members = others.filter((template) => groupOf(template) === group);
          return (
            members.length > 0 && (
              <TileGroup key={group} title={title}>
                {members.map((template) => (
                  <TemplateTile key={template.name} template={template} />
                ))}
              </TileGroup>
            )
          );
        })}
      </div>
    </section>
  );
}
