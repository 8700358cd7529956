import { api } from "../../data/api";
import { usePolled } from "../../data/poll";

const pollIntervalMs = 3_000;

/** Polls the webhooks, because their delivery status changes without an event. */
export const useWebhooks = () =>
  usePolled(async () => (await api.all("GET /v1/webhooks", { query: { consistency: "stale" } })).items, pollIntervalMs);

export const useWebhook = (id: string) =>
  usePolled(async () => (await api.call("GET /v1/webhooks/{id}", { path: { id } })).data, pollIntervalMs);

export const useDeliveries = (id: string) =>
  usePolled(
    async () => (await api.call("GET /v1/webhooks/{id}/deliveries", { path: { id }, query: { limit: 50 } })).data.items,
    pollIntervalMs,
  );
