import type { Inbox, Rule } from "../../../client/rondo";
import { isUpgradedTo } from "../../data/api";
import { inboxes } from "../../data/directory";
import { assignForms } from "../../data/formRouting";
import { canAdminister } from "../../data/roles";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { useAssigningRules } from "./OverridingRulesNotice";

/** Reports whether inboxes can assign their forms. During a rolling upgrade, only rules can. */
export const canAssignForms = () => isUpgradedTo(12);

export const canFormsIgnoreOwners = () => isUpgradedTo(13);

export const isFormRuleOf = (inbox: string, { state, live }: Rule) =>
  state === "published" && live?.on.on === "form_submitted" && (live.on.inbox ?? inbox) === inbox;

const seesEveryForm = ({ live }: Rule) => !live?.when && !live?.on.form;

/** Reports whether an inbox receives forms to which its settings do not apply. */
export function leavesFormsToRules(inbox: Inbox, rules: Rule[], connectors: Array<{ kind: string }> = []): boolean {
  const hasOwnRule = rules.some((rule) => isFormRuleOf(inbox.id, rule) && rule.live?.on.inbox);
  const receivesForms = hasOwnRule || [inbox.channel, ...connectors].some(({ kind }) => kind === "form");
  return receivesForms && inbox.assignment.forms !== "assign";
}

/** Says that an inbox's settings do not apply to its forms, and offers to change that. */
export function FormRoutingNotice({ id }: { id: string | null }) {
  const texts = t.leads.routing;
  const rules = useAssigningRules();
  const inbox = inboxes.value.get(id ?? "");
  if (!inbox) return null;
  const assignsForms = inbox.assignment.forms === "assign";
  const shown = rules.filter((rule) => isFormRuleOf(inbox.id, rule) && (!assignsForms || seesEveryForm(rule)));
  if (assignsForms && shown.length === 0) return null;
  return (
    <p class="row wrap form-routing" role="status">
      <span class="late">{assignsForms ? texts.rulesFirst : texts.byRules}</span>
      {shown.map((rule) => (
        <a key={rule.id} class="link" href={routeUrl("rules", rule.id)}>
          {rule.name}
        </a>
      ))}
      {!canAssignForms() && <span>{texts.afterUpgrade}</span>}
      {!assignsForms && canAdminister() && canAssignForms() && (
        <button type="button" class="button" onClick={() => assignForms(inbox.id)}>
          {texts.convert}
        </button>
      )}
    </p>
  );
}
