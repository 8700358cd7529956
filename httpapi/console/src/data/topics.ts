import type { Event } from "../../client/rondo";

// A topic names data on the screen. The node decides which topics an event touches: see httpapi/internal/events/topic.go.

type FamilyOf<Type> = Type extends `${infer Prefix}.${string}` ? `${Prefix}.*` : never;
/** The other types are selections of events, which only a filter by type produces. */
type RecordedType = Exclude<Event["type"], "assignment.changed" | "owner.changed">;
type TopicKind = "agent" | "assignee" | "contact" | "conversation" | "customer" | "notices" | "offers" | "rotation" | "team";

export type Topic =
  | RecordedType
  | FamilyOf<RecordedType>
  | "access"
  | "conversations"
  | "decisions"
  | "rotations"
  | "routing"
  | "unassigned"
  | `${TopicKind}:${string}`;

/** The events that change the definition or the order of rules. */
export const ruleTopics: Topic[] = ["rule.changed", "rule.removed", "rule.published", "rule.paused", "rules.ordered"];

/** Returns the id in a topic such as agent:ana. It is "*" if the topic stands for all. */
export const idOfTopic = (topic: Topic) => topic.slice(topic.indexOf(":") + 1);

const covers = (wildcard: Topic, topic: Topic) => wildcard.endsWith(":*") && topic.startsWith(wildcard.slice(0, -1));

export const topicsOverlap = (a: Topic, b: Topic) => a === b || covers(a, b) || covers(b, a);

/** Returns a test that rejects the changes of other contacts, and accepts all other changes. Until the contacts are known, it accepts all. */
export const onlyContacts = (listShown: () => string[] | undefined) => (changed: Topic) =>
  !changed.startsWith("contact:") || (listShown()?.some((id) => topicsOverlap(`contact:${id}`, changed)) ?? true);
