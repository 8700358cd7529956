import { Select, SettingRow } from "../../components/formControls";
import { t } from "../../texts";
import { TechnicalDetail } from "./Diagnostic";
import type { SetupProps } from "./form";
import { SecretField } from "./SecretField";

const providers = { turnstile: "Cloudflare Turnstile", hcaptcha: "hCaptcha", recaptcha: "Google reCAPTCHA" };

/** Says that a form's CAPTCHA stops no bot at the moment, or may be stopping visitors. */
export function CaptchaStatus({ connector: { captcha } }: Pick<SetupProps, "connector">) {
  if (!captcha || captcha.state === "required") return null;
  return (
    <p class="refused small">
      <span class="late">{t.captcha.states[captcha.state]}</span>{" "}
      {captcha.state === "failing" && <TechnicalDetail detail={captcha.detail} />}
    </p>
  );
}

/** The provider and the secret key of the CAPTCHA that an HTML form must pass. */
export function CaptchaSettings({ connector, draft }: Pick<SetupProps, "connector" | "draft">) {
  const { form, set, fieldErrors } = draft;
  const chosen = form.settings.captcha ?? "";
  const saved = connector.settings.captcha;
  const options = { "": t.captcha.off, ...(saved && { [saved]: saved }), ...providers };
  return (
    <details class="part" open={!!connector.captcha}>
      <summary>{t.captcha.title}</summary>
      <p class="soft">{t.captcha.about}</p>
      <SettingRow name={t.captcha.provider} error={fieldErrors["/settings/captcha"]}>
        <Select<string> value={chosen} options={options} onSelect={(captcha) => set({ settings: { ...form.settings, captcha } })} />
      </SettingRow>
      {chosen && <SecretField connector={connector} draft={draft} name="captcha_secret" />}
    </details>
  );
}
