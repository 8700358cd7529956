import { baseUrl } from "../data/baseUrl";

/** The build replaces this with the files that are imported on demand, separated by spaces. See vite.config.ts. */
const files = "__LAZY_FILES__";

/**
 * Downloads the code of all screens in the background, without running it. Only the node that served the page can
 * serve its code, and the console must keep working after that node dies.
 */
export function preloadScreens(): void {
  if (import.meta.env.DEV) return;
  for (const href of Array.from(files.matchAll(/\S+/g), ([file]) => `${baseUrl}/console/${file}`))
    document.head.append(Object.assign(document.createElement("link"), { rel: "modulepreload", fetchPriority: "low", href }));
}
