import { useEffect, useState } from "preact/hooks";
import { Refusal, type Template } from "../../../client/rondo";
import { api } from "../../data/api";
import { describeFieldError } from "../../data/errors";
import { allInboxes } from "./InboxChoice";
import type { ParameterValues } from "./ParameterField";

interface FilledTemplate {
  /** The filled-in template, or undefined while a required parameter is empty. */
  filled?: Template;
  /** Validation errors by parameter name. */
  fieldErrors: Record<string, string>;
  /** The parameter values that the result belongs to. */
  of: string;
}

/**
 * Has the server fill in a template after each change. The previous result is returned, with `fresh` unset,
 * until the new one arrives.
 */
export function useFilledTemplate(template: Template, values: ParameterValues): FilledTemplate & { fresh: boolean } {
  const [state, setState] = useState<FilledTemplate>({ fieldErrors: {}, of: "" });
  const query = Object.fromEntries(Object.entries(values).filter(([name, value]) => value && (name !== "inbox" || value !== allInboxes)));
  const ready = template.parameters.every((parameter) => !parameter.required || query[parameter.name]);
  const text = JSON.stringify(query);
  useEffect(() => {
    if (!ready) return setState({ fieldErrors: {}, of: text });
    const over = new AbortController();
    api
      .call("GET /v1/rules/templates/{name}", { path: { name: template.name }, query }, { signal: over.signal })
      .then(({ data }) => setState({ filled: data, fieldErrors: {}, of: text }))
      .catch((error: unknown) => {
        if (!(error instanceof Refusal)) return;
        const fieldErrors = (error.problem.errors ?? []).map((fault) => [fault.parameter ?? "", describeFieldError(fault)]);
        setState((old) => ({ ...old, fieldErrors: Object.fromEntries(fieldErrors), of: text }));
      });
    return () => over.abort();
  }, [template.name, text, ready]);
  return { ...state, fresh: state.of === text };
}
