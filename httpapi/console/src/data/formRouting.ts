import { t } from "../texts";
import { runAction } from "./actions";

/** The server also pauses the rule that stood in for the inbox. */
export const assignForms = (id: string) =>
  runAction(
    "PATCH /v1/inboxes/{id}",
    { path: { id }, body: { assignment: { forms: "assign" } } },
    { successMessage: t.leads.routing.converted },
  );
