import { queryString, replaceRoute, routeParams } from "../shell/route";

/** Keeps a choice in the URL, so that it survives a reload and can be shared. Changing it adds no history entry. */
export function useRouteParam(name: string): [string | undefined, (value: string | undefined) => void] {
  const set = (value: string | undefined) => {
    const [path] = location.hash.split("?");
    replaceRoute([path || "#/", queryString({ ...routeParams.value, [name]: value })].filter(Boolean).join("?"));
  };
  return [routeParams.value[name], set];
}
