/** Scrolls the selected tab into view on mount, because it may be off screen on a phone. */
export const scrollToSelectedTab = (tabs: HTMLElement | null) =>
  tabs?.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "nearest" });
