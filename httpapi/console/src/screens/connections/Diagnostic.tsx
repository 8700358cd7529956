import { toSentence } from "../../data/errors";
import { t } from "../../texts";

/** Shows the API's English sentence. In other languages it is collapsed, and must follow a translated text. */
export function TechnicalDetail({ detail }: { detail: string | null | undefined }) {
  if (!detail) return null;
  if (t.language === "en") return <span class="hint">{toSentence(detail)}</span>;
  return (
    <details class="hint">
      <summary>{t.errors.technicalDetails}</summary>
      <span lang="en">{toSentence(detail)}</span>
    </details>
  );
}

/** Explains a connector's problem by its reason code. */
export function Diagnostic({ reason, detail }: { reason: string | null; detail: string | null }) {
  const { diagnostics } = t.errors;
  if (t.language === "en") return <>{toSentence(detail ?? "")}</>;
  return (
    <>
      {diagnostics[reason ?? ""] ?? diagnostics.other}
      <TechnicalDetail detail={detail} />
    </>
  );
}
