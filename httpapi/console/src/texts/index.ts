import { en, type Texts } from "./en";

/** The texts in the user's language. */
export let t: Texts = en;

const storageKey = "rondo.language";

/** The supported languages, by their native names. */
export const languages: Record<string, string> = { en: "English", de: "Deutsch" };

const translationLoaders: Record<string, () => Promise<Texts>> = {
  de: async () => (await import("./de")).de,
};

/** Loads the texts. Call it before the first render. */
export async function loadTexts(): Promise<void> {
  const preferred = [localStorage.getItem(storageKey) ?? "", ...navigator.languages].map((item) => item.slice(0, 2));
  const language = preferred.find((item) => item in languages) ?? "en";
  t = (await translationLoaders[language]?.()) ?? en;
  document.documentElement.lang = t.language;
  document.documentElement.dir = t.direction;
}

export function setLanguage(language: string): void {
  localStorage.setItem(storageKey, language);
  location.reload();
}

const rightToLeft = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u200f\u202a-\u202e\u2066-\u2069]/;

/**
 * Keeps a name from reordering the sentence around it, like <bdi> does for elements. Embeddings and overrides end with the
 * isolate; the name's own isolates are balanced, so that they cannot end it early. Left-to-right text is returned unchanged.
 */
export function isolateBidi(text: string): string {
  if (!rightToLeft.test(text)) return text;
  let depth = 1;
  const inner = text.replace(/[\u2066-\u2069]/g, (mark) => {
    if (mark === "\u2069" && depth === 1) return "";
    depth += mark === "\u2069" ? -1 : 1;
    return mark;
  });
  return `\u2068${inner}${"\u2069".repeat(depth)}`;
}

/** Replaces {placeholders} with values. */
export const interpolate = (text: string, values: Record<string, string>) =>
  text.replace(/\{(\w+)\}/g, (all, name) => isolateBidi(values[name] ?? all));
