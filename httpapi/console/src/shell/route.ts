import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";

const hash = signal(location.hash);
addEventListener("hashchange", () => {
  hash.value = location.hash;
});

/** The route segments after #/, such as ["now", "sales"]. */
export const route = computed(() =>
  hash.value
    .replace(/^#\/?|\?.*$/g, "")
    .split("/")
    .map((part) => {
      try {
        return decodeURIComponent(part);
      } catch {
        return part; // invalid percent-encoding
      }
    }),
);

/** Builds the URL of a screen. */
export const routeUrl = (...segments: string[]) => `#/${segments.map(encodeURIComponent).join("/")}`;

/** The parameters of a URL, by name. Empty values are left out of links. */
export type RouteParams = Record<string, string | undefined>;

/** The parameters after the route, such as { team: "sales" } for #/conversations?team=sales. */
export const routeParams = computed<RouteParams>(() => Object.fromEntries(new URLSearchParams(/\?(.*)/.exec(hash.value)?.[1])));

/** Formats parameters as a query string, without the question mark. Commas stay readable. */
export const queryString = (params: RouteParams) =>
  Object.entries(params)
    .flatMap(([name, value]) => (value ? `${name}=${encodeURIComponent(value).replaceAll("%2C", ",")}` : []))
    .join("&");

/** Builds the URL of a screen with parameters. */
export const routeUrlWithParams = (screen: string, params: RouteParams) =>
  [routeUrl(screen), queryString(params)].filter(Boolean).join("?");

/** Call this before a deletion. It returns a function that opens the URL, unless the user has since left the resource's pages. */
export function prepareRedirect(deletedId: string, url: string): () => void {
  const origin = location.hash;
  return () => {
    const urlParts = location.hash.split(/[/?&=]/); // the route signals lag until the hashchange event
    const namesResource = urlParts.includes(encodeURIComponent(deletedId));
    if (location.hash === origin || namesResource) location.hash = url;
  };
}

/** The route of the navigation entry to mark, if the page's data decides that and not its URL. */
export const parentScreen = signal<string | undefined>(undefined);

export function useParentScreen(parent: string): void {
  useLayoutEffect(() => {
    parentScreen.value = parent;
    return () => {
      parentScreen.value = undefined;
    };
  }, [parent]);
}
