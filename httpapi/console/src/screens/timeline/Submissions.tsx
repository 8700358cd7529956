import type { Conversation } from "../../../client/rondo";
import { LinkedText } from "../../components/LinkedText";
import { Timestamp } from "../../components/time";
import { inboxName } from "../../data/directory";
import { interpolate, t } from "../../texts";

/** Longer answers are the request itself, and are shown above the short ones. */
const maxShortAnswer = 40;

/** What the customer entered in a lead's forms, newest first. */
export function Submissions({ row }: { row: Conversation }) {
  const texts = t.leads.submission;
  return (
    <>
      {row.submissions?.toReversed().map(({ id, form, inbox, at, answers, labels, shortened, omitted_after: omitted }) => (
        <section key={`${form} ${id} ${at}`} class="submission">
          <header class="row wrap">
            <h2 class="grow small soft" title={form}>
              {interpolate(texts.title, { inbox: inboxName(inbox) })}
            </h2>
            {at && <Timestamp class="small dim" time={at} />}
          </header>
          <dl>
            {labels?.map((label) => (
              <div key={label} class={(answers?.[label]?.length ?? 0) > maxShortAnswer ? "long" : undefined}>
                <dt class={label.includes("_") ? "small soft identifier" : "small soft"} dir="auto">
                  {label}
                </dt>
                <dd dir="auto">{label.startsWith("utm_") ? answers?.[label] : <LinkedText text={answers?.[label]} />}</dd>
              </div>
            ))}
          </dl>
          {shortened && <p class="small late">{texts.shortened}</p>}
          {omitted && <p class="small late">{interpolate(texts.omitted, { n: String(omitted) })}</p>}
        </section>
      ))}
    </>
  );
}
