/** Rondo's base URL, including a proxy's path prefix and without a trailing slash. All scripts are served from its /console/. */
export const baseUrl = import.meta.env.DEV ? location.origin : import.meta.url.replace(/\/console\/[^/]*$/, "");
