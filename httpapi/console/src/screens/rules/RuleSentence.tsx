import type { Trigger } from "../../../client/rondo";
import { Select } from "../../components/formControls";
import { Interpolate } from "../../components/Interpolate";
import { t } from "../../texts";
import type { Body } from "./body";
import { describeCondition, describeSteps, describeTrigger } from "./sentence";

/** Interchangeable triggers for a new conversation. */
const newConversationTriggers = ["conversation_opened", "first_inbound_message", "reply_to_outbound"] as const;

interface Props {
  body: Body;
  setEvent: (on: Trigger["on"]) => void;
}

/** A rule's summary, with a selector for the trigger. */
export function RuleSentence({ body: { on, when, steps }, setEvent }: Props) {
  const event = newConversationTriggers.find((arrival) => arrival === on.on);
  const options = Object.fromEntries(newConversationTriggers.map((arrival) => [arrival, t.rules.on[arrival]])) as Record<
    (typeof newConversationTriggers)[number],
    string
  >;
  const placeholders = {
    on: event ? (
      <>
        <Select name={t.rules.when} value={event} options={options} onSelect={setEvent} />{" "}
        {describeTrigger(on).slice(t.rules.on[event].length + 1)}
      </>
    ) : (
      describeTrigger(on)
    ),
    when: when && describeCondition(when),
    steps: describeSteps(steps) || t.rules.nothing,
  };
  return (
    <p class="rule-says">
      <Interpolate text={when ? t.rules.sentenceIf : t.rules.sentence} values={placeholders} />
    </p>
  );
}
