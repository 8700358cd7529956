import { addressOf, type CallName, type Given } from "../../client/rondo";

/** A serialisable description of a request. */
export interface RequestDescription {
  /** The operation, such as PUT /v1/agents/{id}/presence. */
  name: string;
  /** The path parameters, in order. */
  parts: string[];
  query: object;
  body: unknown;
  /** The full path, including the query string. */
  address: string;
}

export function describeRequest<N extends CallName>(name: N, args: Given<N>): RequestDescription {
  const values: Record<string, string> = args.path ?? {};
  const query = args.query ?? {};
  return {
    name,
    parts: [...name.matchAll(/\{(\w+)\}/g)].map(([, part = ""]) => values[part] ?? ""),
    query,
    body: args.body,
    address: addressOf(name.slice(name.indexOf(" ") + 1), values, query),
  };
}
