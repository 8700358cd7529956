import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { t } from "../texts";

const hash = signal(location.hash);

/** Each function reports whether going to the URL in the address bar would leave unsaved work behind. */
const leaveGuards = new Set<() => boolean>();

/** Identifies the current history entry. It is empty in a browser without the Navigation API. */
const currentEntryKey = () => window.navigation?.currentEntry?.key ?? "";

let shownEntryKey = currentEntryKey();
let isRestoring = false;

function followAddressBar(): void {
  if (isRestoring) return;
  const leavesWork = [...leaveGuards].some((guard) => guard());
  if (leavesWork && !confirm(t.entry.confirmLeave)) {
    void restoreAddressBar();
    return;
  }
  hash.value = location.hash;
  shownEntryKey = currentEntryKey();
}

/** Undoes a navigation that the user has declined. It returns to the shown page's entry, so that Back and Forward keep their pages. */
async function restoreAddressBar(): Promise<void> {
  isRestoring = true;
  await Promise.allSettled([window.navigation?.traverseTo(shownEntryKey).committed]);
  history.replaceState(history.state, "", hash.value); // the navigation may have replaced or removed that entry
  isRestoring = false;
}

addEventListener("hashchange", followAddressBar);

/** Opens a URL at once. A busy browser can handle further input before the hashchange event, which would then see the old route. */
export function openRoute(url: string): void {
  location.hash = url;
  followAddressBar();
}

/** Like openRoute, but adds no history entry. */
export function replaceRoute(url: string): void {
  location.replace(url);
  followAddressBar();
}

/** Returns what a page's URLs share: the screen if the URL names the resource, whose tabs are one page, and otherwise the path. */
function pageOf(url: string, id: string): string {
  const parts = url.split(/[/?&=]/);
  const namesResource = parts.includes(id) || parts.includes(encodeURIComponent(id));
  return id && namesResource ? `${parts[1]} ${id}` : url.replace(/\?.*/, "");
}

/** Asks before the user leaves the page while it has unsaved work. `id` is that of the resource that the page edits. */
export function useLeaveGuard(isUnsaved: () => boolean, id = ""): void {
  useLayoutEffect(() => {
    const guard = () => isUnsaved() && pageOf(hash.value, id) !== pageOf(location.hash, id);
    leaveGuards.add(guard);
    return () => void leaveGuards.delete(guard);
  });
}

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
