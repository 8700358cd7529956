import type { Rule, RuleBody } from "../../../client/rondo";
import { runAction } from "../../data/actions";
import { api, hasPermission } from "../../data/api";
import { discardDraft, formatError } from "../../data/draft";
import { canSupervise } from "../../data/roles";
import { showToast } from "../../shell/toast";
import { interpolate, t } from "../../texts";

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

const toRuleBody = ({ on, when, steps, even_if_owned }: RuleBody) => ({ on, when, steps, even_if_owned });

/** Restores a deleted rule: first its published version, then its draft. */
async function restoreRule(rule: Rule): Promise<void> {
  const { name, place, live, state } = rule;
  const path = rulePathArgs(rule);
  try {
    await api.call("PUT /v1/rules/{id}", { ...path, body: { name, place, ...toRuleBody(live ?? rule) } }, { create: true });
    if (live) await api.call("POST /v1/rules/{id}/publish", path);
    if (state === "paused") await api.call("POST /v1/rules/{id}/pause", path);
    if (live && rule.changed) await api.call("PATCH /v1/rules/{id}", { ...path, body: toRuleBody(rule) });
  } catch (error) {
    showToast(formatError(error));
  }
}
