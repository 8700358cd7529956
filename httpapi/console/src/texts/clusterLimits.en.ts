export const clusterLimits = {
  title: "Limits",
  fields: { idempotency_keys: "Idempotency key limit", history_mib: "History size limit" },
  units: { idempotency_keys: "keys", history_mib: "MiB" },
  used: {
    idempotency_keys: "{used} of {max} idempotency keys are in use.",
    history_mib: "The event history uses {used} of {max} MiB.",
  },
  hints: {
    idempotency_keys: "Each message uses one key for 24 hours, which takes about 90 bytes of memory on every node.",
    history_mib: "Every node holds the history in memory. Above the limit, the oldest events are deleted.",
  },
  deletes: "The oldest events will be deleted. This cannot be undone.",
  reached: {
    idempotency_keys: "The idempotency key limit is reached, so new messages are rejected.",
    history_mib: "The event history is at its size limit, so the oldest events are deleted.",
  },
  soon: {
    idempotency_keys: "The idempotency key limit will be reached within {time}. New messages will then be rejected.",
    history_mib: "The event history will reach its size limit within {time}. The oldest events will then be deleted.",
  },
  within: (hours: number) => (hours === 1 ? "an hour" : `${hours} hours`),
  raise: "If the nodes have enough memory, raise the limit to {n} under Limits.",
};
