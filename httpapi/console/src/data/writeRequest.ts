import type { CallName, Calls, Given, Wishes } from "../../client/rondo";
import { api } from "./api";
import { describeRequest, type RequestDescription } from "./requestDescription";

/** A write request, which can be sent or shown as a shell command. */
export interface WriteRequest<A = unknown> extends RequestDescription {
  send: (options?: Wishes) => Promise<A>;
}

export function writeRequest<N extends CallName>(name: N, args: Given<N>): WriteRequest<Calls[N]["answer"]> {
  return { ...describeRequest(name, args), send: async (options) => (await api.call(name, args, options)).data };
}
