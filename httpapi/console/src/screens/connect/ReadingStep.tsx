import type { Connector } from "../../../client/rondo";
import { CreateForm } from "../../components/CreateForm";
import { api } from "../../data/api";
import { formatError } from "../../data/errors";
import { useLive } from "../../data/live";
import { storedDraft } from "../../data/textDraft";
import { routeUrl } from "../../shell/route";
import { interpolate, t } from "../../texts";
import { hasSingleWebhook } from "../connections/Sending";

/** The apps that show a business's messages alongside the provider's API. Rondo cannot detect them. */
const businessApps: Partial<Record<Connector["kind"], string>> = { whatsapp: "WhatsApp Business", telegram: "Telegram Business" };

/** Finds out whether agents can read a customer's whole message. `isReadable` is undefined while that is unknown. */
export function useReading({ id, inbox }: Connector) {
  const [usesApp, setUsesApp] = storedDraft<true>(`progress reads in app ${id}`);
  const { value: test, error } = useLive(
    `reading ${id}`,
    async (query) => {
      const { read_in } = (await api.call("POST /v1/connectors/{id}/test", { path: { id }, body: {}, query })).data;
      const target = read_in === "nowhere" && inbox ? await api.call("GET /v1/inboxes/{id}", { path: { id: inbox }, query }) : undefined;
      return { read_in, link: target?.data.reply_url };
    },
    ["connector.*", "inbox.*"],
  );
  const needsFix = test?.read_in === "nowhere";
  return { needsFix, testedLink: test?.link, isReadable: test && (!needsFix || usesApp.value === true), setUsesApp, error };
}

/** The ways to fix a setup in which nobody can read the messages. */
export function ReadingStep({ connector: { kind, inbox }, reading }: { connector: Connector; reading: ReturnType<typeof useReading> }) {
  const texts = t.connect.reading;
  if (reading.error) return <li class="late">{formatError(reading.error)}</li>;
  if (!reading.needsFix) return null;
  const link = reading.testedLink;
  const app = businessApps[kind];
  const saveLink = async (reply_url: string) => {
    await api.call("PATCH /v1/inboxes/{id}", { path: { id: inbox ?? "" }, body: { reply_url } });
  };
  return (
    <li>
      {!reading.isReadable && (
        <>
          <p>
            <span class="late">{texts.nowhere}</span> {texts.fixes}
          </p>
          <ul class="missing">
            <li>
              <a class="link" href={routeUrl("connect")}>
                {texts.helpDesk}
              </a>
            </li>
            {hasSingleWebhook(kind) && <li>{texts.relay}</li>}
            <li>
              {texts.link} {texts.placeholders}
              <CreateForm name={texts.saveLink} field={t.requests.fields.reply_url} create={saveLink} icon="done" />
              {link && (
                <p class="late" role="alert">
                  {interpolate(link.startsWith("http") ? texts.unfilledLink : texts.notWebLink, { link })}
                </p>
              )}
            </li>
          </ul>
        </>
      )}
      {app && (
        <label class="reads-in-app">
          <input
            type="checkbox"
            checked={reading.isReadable}
            onChange={(event) => reading.setUsesApp(event.currentTarget.checked || undefined)}
          />
          {interpolate(texts.app, { app })}
        </label>
      )}
    </li>
  );
}
