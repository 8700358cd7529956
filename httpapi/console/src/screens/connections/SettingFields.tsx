import { DurationField } from "../../components/DurationField";
import { ListField } from "../../components/entry/ListField";
import { t } from "../../texts";
import type { Provider } from "./providers";

type Settings = { settings: Record<string, string> };

interface Props {
  kind: Provider;
  names: string[];
  /** Requires every setting that has no default. */
  required?: boolean;
  draft: { form: Settings; set: (change: Settings) => void; fieldErrors: Record<string, string> };
}

/** The settings that the API stores as values separated by commas. */
const listSettings = ["own", "numbers", "folders", "snoozed_statuses", "team_group"];

const maxPollSeconds = 3600;

const splitSetting = (text: string) => text.split(",").flatMap((value) => value.trim() || []);

/** A connector's text settings, with validation errors. */
export function SettingFields({ kind, names, required = false, draft: { form, set, fieldErrors } }: Props) {
  const texts = t.connections.in.settings;
  return (
    <>
      {names.map((name) => {
        const store = (text: string) => set({ settings: { ...form.settings, [name]: text } });
        const field = {
          value: form.settings[name] ?? "",
          placeholder: examples[`${kind}.${name}`] ?? examples[name] ?? "",
          spellcheck: false,
          required: required && name !== "token_url" && name !== "redirect",
          onInput: (event: { currentTarget: { value: string } }) => store(event.currentTarget.value),
        };
        const isJson = name === "mapping" || name === "description";
        const textControl = isJson ? <textarea rows={7} {...field} /> : <input type="text" autocomplete="off" {...field} />;
        const label = texts[`${kind}.${name}`] ?? texts[name] ?? name;
        const singleControl =
          name === "poll_seconds" ? (
            <DurationField
              name={label}
              seconds={Number(field.value)}
              onChange={(seconds) => store(seconds ? String(seconds) : "")}
              placeholder=""
              maxSeconds={maxPollSeconds}
            />
          ) : (
            textControl
          );
        return (
          // biome-ignore lint/a11y/noLabelWithoutControl: the control is below
          <label key={name}>
            {label}
            {listSettings.includes(name) ? (
              <ListField
                kind="words"
                values={splitSetting(field.value)}
                onChange={(values) => store(values.join(", "))}
                example={field.placeholder}
                required={field.required}
              />
            ) : (
              singleControl
            )}
            {fieldErrors[`/settings/${name}`] && <span class="small late">{fieldErrors[`/settings/${name}`]}</span>}
          </label>
        );
      })}
    </>
  );
}

/** Example values. */
const examples: Record<string, string> = {
  address: "https://rondo.example.com",
  redirect: "https://www.example.com/thanks",
  "chatwoot.site": "https://chat.example.com",
  "zendesk.site": "https://example.zendesk.com",
  "ticket_system.site": "https://tickets.example.com",
  "ticket_system.api": "",
  "chatwoot.account": "3",
  "twilio.account": "AC…",
  numbers: "+15550100, whatsapp:+15550100",
  api: "https://api.intercom.io",
  "zendesk.client_id": "rondo",
  api_email: "admin@example.com",
  "imap.server": "imap.example.com",
  "imap.username": "support@example.com",
  mailbox: "support@example.com",
  own: "support@example.com, sales@example.com",
  mapping: '{\n  "where": {\n    "id": "/message/id",\n    "phone": "/message/from",\n    "name": "/message/name"\n  }\n}',
};
