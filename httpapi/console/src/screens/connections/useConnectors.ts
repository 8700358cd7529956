import { api } from "../../data/api";
import { usePolled } from "../../data/poll";

const pollIntervalMs = 3_000;

/** Polls the connectors, because their delivery status changes without an event. */
export const useConnectors = () =>
  usePolled(async () => (await api.all("GET /v1/connectors", { query: { consistency: "stale" } })).items, pollIntervalMs);

export const useConnector = (id: string) =>
  usePolled(async () => (await api.call("GET /v1/connectors/{id}", { path: { id } })).data, pollIntervalMs);
