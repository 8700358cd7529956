import type { ComponentProps } from "preact";
import type { Connector, ConnectorTrialResult } from "../../../client/rondo";
import { InlineLabel, Select } from "../../components/formControls";
import { interpolate } from "../../texts";
import { Diagnostic } from "./Diagnostic";
import type { SetupProps } from "./form";
import { deliveryUrl } from "./providers";
import { SecretField } from "./SecretField";
import { SettingFields } from "./SettingFields";
import { ticketSystemTexts } from "./ticketSystemTexts";

type System = keyof typeof ticketSystemTexts.systems;

/** The user's own description takes precedence over a ready one. */
const systemOf = ({ provider = "", description }: Connector["settings"]) => (description ? "" : provider) as System;

const systemsTestedWithMocks = ["github", "gitlab", "jira", "jira_cloud", "zammad"];
const systemsThatHideAddresses = ["github", "gitlab", "jira_cloud"];

/** Returns the names of the settings that the chosen system needs. */
export function ticketSystemSettings(settings: Connector["settings"]): string[] {
  const system = systemOf(settings);
  if (systemsThatHideAddresses.includes(system)) return ["site", "project", "agent_field"];
  if (system) return ["site", "project"];
  return settings.description?.includes("{{project") ? ["site", "description", "project"] : ["site", "description"];
}

/** Returns the sync mode that a system starts in, if the API has no default for it. */
export const initialSyncMode = (provider = ""): Connector["settings"] =>
  systemsTestedWithMocks.includes(provider) ? { assignments: "compare" } : {};

/** The choice of a ready description, and where to find its values. */
export function TicketSystemChoice({ draft: { form, set } }: Pick<ComponentProps<typeof SettingFields>, "draft">) {
  const texts = ticketSystemTexts;
  const system = systemOf(form.settings);
  const select = (provider: System) => {
    const syncMode = form.settings.assignments ? {} : initialSyncMode(provider);
    set({ settings: { ...form.settings, ...syncMode, provider, description: "" } });
  };
  return (
    <>
      <InlineLabel name={texts.system}>
        <Select value={system} options={texts.systems} onSelect={select} />
      </InlineLabel>
      <p class="small soft">
        {texts.hints[system]} {systemsTestedWithMocks.includes(system) && texts.testedWithMock}
      </p>
    </>
  );
}

const optionalSettings = ["poll_seconds", "team_group", "snoozed_statuses", "agent_field", "api"];

/** The setup steps on the connector's page. */
export function TicketSystemSteps({ connector, draft }: SetupProps) {
  const names = new Set([...ticketSystemSettings(draft.form.settings), ...optionalSettings]);
  return (
    <>
      <li>
        <TicketSystemChoice draft={draft} />
        <SettingFields kind={connector.kind} names={[...names]} draft={draft} />
        <SecretField connector={connector} name="api_token" draft={draft} />
      </li>
      <li>
        <p>{interpolate(ticketSystemTexts.webhook, { url: `${deliveryUrl(connector)}?token=TOKEN` })}</p>
        <SecretField connector={connector} name="webhook_token" draft={draft} />
      </li>
    </>
  );
}

/** Shows whether tickets can be read. With `full`, it includes how to fix a failure. */
export function TicketPollingStatus({ polling, full }: { polling: NonNullable<Connector["polling"]>; full: boolean }) {
  const text = ticketSystemTexts.states[polling.state];
  if (polling.state !== "failing") return <span class="soft">{text}</span>;
  return (
    <p class="refused small">
      <span class="late">{text}</span> {full && <Diagnostic reason={polling.reason} detail={polling.detail} />}
    </p>
  );
}

/** The real tickets that a test has read. */
export function TestedTickets({ reading }: { reading: NonNullable<ConnectorTrialResult["ticket_system"]> }) {
  const texts = ticketSystemTexts;
  if (!reading.tickets.length) return <p class="soft">{texts.noTickets}</p>;
  return (
    <>
      <ul class="missing">
        {reading.tickets.map(({ id, title, url, status, assignee, customer, group }) => (
          <li key={id}>
            {url ? (
              <a class="link" href={url} target="_blank" rel="noreferrer">
                #{id}
              </a>
            ) : (
              `#${id}`
            )}{" "}
            <bdi>{title}</bdi>{" "}
            <span class="small soft">
              {interpolate(texts.ticket, { status, assignee: assignee || "–", customer, group: group || "–" })}
            </span>
          </li>
        ))}
      </ul>
      {reading.empty_pointers.length > 0 && (
        <p class="small soft">{interpolate(texts.emptyPointers, { pointers: reading.empty_pointers.join(", ") })}</p>
      )}
    </>
  );
}
