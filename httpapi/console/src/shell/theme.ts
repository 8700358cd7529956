import { signal } from "@preact/signals";

const storageKey = "rondo.theme";

export const themes = ["auto", "light", "dark"] as const;
export type Theme = (typeof themes)[number];

export const theme = signal<Theme>((localStorage.getItem(storageKey) as Theme | null) ?? "auto");

export function setTheme(preferred: Theme): void {
  theme.value = preferred;
  localStorage.setItem(storageKey, preferred);
  if (preferred === "auto") delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = preferred;
}
