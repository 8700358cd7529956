/** Returns the names of all time zones, including the chosen one. */
export const listTimeZones = (selected: string): Record<string, string> => {
  const all = [...new Set([selected, "UTC", ...Intl.supportedValuesOf("timeZone")])];
  return Object.fromEntries(all.map((zone) => [zone, zone.replaceAll("_", " ")]));
};
