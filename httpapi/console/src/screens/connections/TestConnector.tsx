import { useState } from "preact/hooks";
import type { ConnectorTrialResult } from "../../../client/rondo";
import { AssignmentPreview } from "../../components/AssignmentPreview";
import { api } from "../../data/api";
import { formatError } from "../../data/draft";
import { t } from "../../texts";
import { Diagnostic } from "./Diagnostic";
import { TestedFormDetails } from "./FormDetails";
import type { SetupProps } from "./form";
import { TestedTickets } from "./TicketSystem";
import { toTestBody } from "./testBody";
import { ticketSystemTexts } from "./ticketSystemTexts";

/** Dry-runs a sample message through a connector and shows who would be assigned. */
export function TestConnector({ connector: { id, kind }, draft }: Pick<SetupProps, "connector" | "draft">) {
  const texts = t.connections.in;
  const [result, setResult] = useState<ConnectorTrialResult>();
  const [sample, setSample] = useState("");
  const [ticket, setTicket] = useState("");
  const [error, setError] = useState("");
  const [busy, setBusy] = useState(false);
  const send = async () => {
    if (busy) return;
    setBusy(true);
    setError("");
    try {
      const body = { ...toTestBody(draft), ...(sample.trim() && { sample }), ...(ticket.trim() && { ticket }) };
      setResult((await api.call("POST /v1/connectors/{id}/test", { path: { id }, body })).data);
    } catch (error) {
      setResult(undefined);
      setError(formatError(error));
    }
    setBusy(false);
  };
  return (
    <div class="trial">
      {(kind === "generic" || kind === "form") && (
        <label>
          {kind === "form" ? t.connect.form.reading.sample : texts.sample}
          <textarea rows={4} spellcheck={false} value={sample} onInput={(event) => setSample(event.currentTarget.value)} />
        </label>
      )}
      {kind === "ticket_system" && (
        <label>
          {ticketSystemTexts.writableTicket}
          <input type="text" autocomplete="off" value={ticket} onInput={(event) => setTicket(event.currentTarget.value)} />
        </label>
      )}
      <p class="row wrap deeds">
        <button type="button" class="button" onClick={send} aria-disabled={busy}>
          {texts.try}
        </button>
        <span class="small dim">{kind === "ticket_system" ? ticketSystemTexts.tryHint : texts.tryHint}</span>
      </p>
      <div role="status">
        {result && <ConnectorTestResult result={result} />}
        {result?.ticket_system && <TestedTickets reading={result.ticket_system} />}
        {result?.ticket_system && <p>{ticketSystemTexts.writing[result.ticket_system.writing]}</p>}
      </div>
      <p class="wrong" role="alert">
        {error}
      </p>
    </div>
  );
}

function ConnectorTestResult({ result: { missing: all, events, preview, explanation } }: { result: ConnectorTrialResult }) {
  const texts = t.connections.in;
  const missing = all.filter((connectorMissing) => !preview || connectorMissing.code !== "nobody"); // the preview already explains this
  return (
    <>
      {missing.length > 0 && (
        <>
          <p class="late">{texts.first}</p>
          <ul class="missing">
            {missing.map((connectorMissing) => (
              <li key={connectorMissing.code + connectorMissing.name}>{describeMissingStep(connectorMissing)}</li>
            ))}
          </ul>
        </>
      )}
      {preview ? (
        <AssignmentPreview decision={preview.decision} />
      ) : (
        <p>
          <Diagnostic reason="no_conversation" detail={explanation} />
        </p>
      )}
      {events[0]?.form && <TestedFormDetails form={events[0].form} />}
    </>
  );
}

/** Describes a missing setup step, using the labels of the setup form where possible. */
function describeMissingStep({ code, name, detail }: ConnectorTrialResult["missing"][number]) {
  const texts = t.connections.in;
  const secret = texts.secrets[name];
  return code === "no_secret" && secret ? `${secret}: ${texts.stepBelow}` : <Diagnostic reason={code} detail={detail} />;
}
