import type { Template } from "../../../client/rondo";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";

export const templateTitle = ({ name, title }: Template) => t.rules.templates[name]?.title ?? title;
export const templateDescription = ({ name, sentence }: Template) => t.rules.templates[name]?.sentence ?? sentence;

/** Lists the rule templates. */
export function Templates({ templates }: { templates: Template[] }) {
  return (
    <section class="part">
      <h2>{t.rules.fromTemplate}</h2>
      <ul class="rows templates">
        {templates.map((template) => (
          <li key={template.name}>
            <span class="grow">
              <b>{templateTitle(template)}</b>
              <span class="soft rule-sentence">{templateDescription(template)}</span>
            </span>
            <a class="button" href={routeUrl("rules", "new", template.name)}>
              {t.rules.use}
              <span class="unseen">{interpolate(t.rules.useWhich, { template: templateTitle(template) })}</span>
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}
