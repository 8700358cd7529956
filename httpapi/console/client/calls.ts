import type { Calls, Nothing } from "./schema.js";

/** The name of an API operation, such as "GET /v1/teams/{id}". */
export type CallName = keyof Calls;

type Needed<Name extends string, T> = Nothing extends T ? { [K in Name]?: T } : { [K in Name]: T };

/** These operations need no body, so a call keeps compiling although its operation has gained one. */
type BodyOf<N extends CallName> = undefined extends Calls[N]["body"]
  ? { body?: undefined }
  : N extends `DELETE ${string}` | "POST /v1/conversations/{id}/handoff"
    ? { body?: Calls[N]["body"] | undefined }
    : { body: Calls[N]["body"] };

/** The arguments of an operation: path parameters, query and body. */
export type Given<N extends CallName> = Needed<"path", Calls[N]["path"]> & {
  query?: Calls[N]["query"];
} & BodyOf<N>;

export interface Answer<N extends CallName> {
  data: Calls[N]["answer"];
  /** The log index that the response reflects. Pass it as min_index to read data at least as recent. */
  index: number;
  /** The revision (ETag) of the resource, for the `match` option. */
  tag: string | null;
  /** Whether a write caused no event, usually because the resource was already in the requested state. */
  eventless: boolean;
}

export interface Page {
  items: unknown[];
  next_page_token: string | null;
}

/** Operations that return a page of a list. */
export type ListName = {
  [N in CallName]: Calls[N]["answer"] extends Page ? N : never;
}[CallName];

/** Operations that return a list, whether or not it has pages. */
export type AnyListName =
  ListName | { [N in CallName & `GET ${string}`]: Calls[N]["answer"] extends { items: unknown[] } ? N : never }[CallName & `GET ${string}`];

export type Listed<N extends AnyListName> = {
  items: Calls[N]["answer"] extends { items: infer I } ? I : never;
  index: number;
};

/** Returns the path of a request, with its parameters filled in and its query string. */
export function addressOf(path: string, parts: object, query: object): string {
  const values = parts as Record<string, string>;
  const filled = path.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(values[name] ?? ""));
  const searchParams = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) searchParams.set(name, String(value));
  return searchParams.size ? `${filled}?${searchParams}` : filled;
}
