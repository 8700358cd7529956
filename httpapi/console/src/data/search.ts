/** ASCII spellings of letters that Unicode normalisation does not decompose. */
const asciiSpellings: Record<string, string> = { ß: "ss", æ: "ae", œ: "oe", ø: "o", đ: "d", ð: "d", þ: "th", ł: "l", ı: "i", ħ: "h" };

/** Normalises text for searching by removing accents and case. */
export const normalizeForSearch = (text: string) =>
  text
    .toLowerCase()
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .replace(/[ßæœøđðþłıħ]/g, (letter) => asciiSpellings[letter] ?? letter);

/** Reports whether a name contains the search text. */
export const matchesSearch = (name: string, input: string) => normalizeForSearch(name).includes(normalizeForSearch(input.trim()));
