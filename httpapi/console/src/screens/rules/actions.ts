import type { ChangeCall, Rule } from "../../../client/rondo";
import { runAction } from "../../data/actions";
import { hasPermission } from "../../data/api";
import { discardDraft } from "../../data/draft";
import { canSupervise } from "../../data/roles";
import { interpolate, t } from "../../texts";
import { toRuleBody } from "./body";

// Actions on a whole rule. Each offers an undo.

export const canEditRules = () => canSupervise() && hasPermission("rules.write");

const rulePathArgs = ({ id }: Rule) => ({ path: { id } });

export function pauseRule(rule: Rule): Promise<boolean> {
  const undo = ({ revision }: Rule) => void runAction("POST /v1/rules/{id}/resume", rulePathArgs(rule), { seenRevision: revision });
  return runAction("POST /v1/rules/{id}/pause", rulePathArgs(rule), {
    successMessage: interpolate(t.rules.paused, { rule: rule.name }),
    undo,
  });
}

export function resumeRule(rule: Rule): Promise<boolean> {
  const undo = ({ revision }: Rule) => void runAction("POST /v1/rules/{id}/pause", rulePathArgs(rule), { seenRevision: revision });
  return runAction("POST /v1/rules/{id}/resume", rulePathArgs(rule), {
    successMessage: interpolate(t.rules.resumed, { rule: rule.name }),
    undo,
  });
}

export async function deleteRule(rule: Rule): Promise<boolean> {
  const done = await runAction("DELETE /v1/rules/{id}", rulePathArgs(rule), {
    successMessage: interpolate(t.rules.removed, { rule: rule.name }),
    undo: (was) => void restoreRule(was),
  });
  if (done) discardDraft(`rules/${rule.id}`);
  return done;
}

/** Restores a deleted rule in one change, so that a paused rule never runs and a failure leaves nothing behind. */
function restoreRule(rule: Rule): Promise<boolean> {
  const { name, place, live, state } = rule;
  const path = `/v1/rules/${rule.id}`;
  const changes: ChangeCall[] = [{ method: "PUT", path, body: { name, place, ...toRuleBody(live ?? rule) }, if_match: "0" }];
  if (live) changes.push({ method: "POST", path: `${path}/publish` });
  if (state === "paused") changes.push({ method: "POST", path: `${path}/pause` });
  if (live && rule.changed) changes.push({ method: "PUT", path, body: { name, ...toRuleBody(rule) } });
  return runAction("POST /v1/changes", { body: { changes } }, { successMessage: t.actions.undone });
}
