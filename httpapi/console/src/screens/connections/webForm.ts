import formTemplate from "../../../../connectors/setupguide/form.html?raw";
import type { Connector } from "../../../client/rondo";
import { t } from "../../texts";

export type FormProvider = keyof typeof t.connect.form.providers;

/** Returns the tool that a form connector's form is built with. The API validates the setting. */
export const formProvider = (settings: Connector["settings"]) => (settings.provider || "html") as FormProvider;

/** Reports whether a connector receives a plain HTML form, whose URL is public and has no secret. */
export const isHtmlForm = ({ kind, settings }: Pick<Connector, "kind" | "settings">) =>
  kind === "form" && formProvider(settings) === "html";

/** Returns a form to paste into a page. Its scripts add the page's UTM parameters and retry, but the form also works without them. */
export function formHtml(url: string): string {
  const values: Record<string, string> = { ...t.connect.form.sample, address: url.replaceAll('"', "%22") };
  return formTemplate.trim().replace(/\{(\w+)\}/g, (placeholder, name: string) => values[name] ?? placeholder);
}
