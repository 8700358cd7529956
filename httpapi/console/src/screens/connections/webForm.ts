import type { Connector } from "../../../client/rondo";
import { t } from "../../texts";

export type FormProvider = keyof typeof t.connect.form.providers;

/** Returns the tool that a form connector's form is built with. The API validates the setting. */
export const formProvider = (settings: Connector["settings"]) => (settings.provider || "html") as FormProvider;

/** Reports whether a connector receives a plain HTML form, whose URL is public and has no secret. */
export const isHtmlForm = ({ kind, settings }: Pick<Connector, "kind" | "settings">) =>
  kind === "form" && formProvider(settings) === "html";

/** Returns a form to paste into a page. Its script only adds the page's UTM parameters, so the form also works without it. */
export function formHtml(url: string): string {
  const texts = t.connect.form.sample;
  const checkbox = (value: string) => `<label><input type="checkbox" name="topics" value="${value}"> ${value}</label>`;
  return `<form action="${url.replaceAll('"', "%22")}" method="post" accept-charset="utf-8">
  <p><label>${texts.name} <input name="name" autocomplete="name"></label></p>
  <p><label>${texts.email} <input name="email" type="email" required></label></p>
  <p><label>${texts.company} <input name="company" autocomplete="organization"></label></p>
  <p>${texts.topics.map(checkbox).join("\n     ")}</p>
  <p><label>${texts.message} <textarea name="message" rows="5"></textarea></label></p>
  <input name="_gotcha" hidden style="display:none" tabindex="-1" autocomplete="off">
  <button>${texts.send}</button>
  <script>
    for (const [name, value] of new URLSearchParams(location.search))
      if (name.startsWith("utm_"))
        document.currentScript.before(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  </script>
</form>`;
}
