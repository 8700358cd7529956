import { Refusal } from "../../client/rondo";

/** Transliterations of letters that are not an accented ASCII letter. */
const transliterations: Record<string, string> = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ð: "d", þ: "th", ı: "i" };

/** Derives a readable id from a name: "Größe 2" becomes grosse-2. */
export function slugify(name: string): string {
  const plain = name
    .toLowerCase()
    .replace(/[ßæœøłđðþı]/g, (letter) => transliterations[letter] ?? "")
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-+|-+$/g, "")
    .slice(0, 48);
  return plain || `n${Math.floor(Math.random() * 1e9)}`;
}

/** Creates a resource under an unused id derived from its name. `isReserved` excludes ids that the API would accept. */
export async function createWithUniqueId<T>(
  name: string,
  put: (id: string) => Promise<T>,
  isReserved?: (id: string) => Promise<boolean>,
): Promise<T> {
  const slug = slugify(name);
  for (let n = 1; ; n++) {
    const id = n === 1 ? slug : `${slug}-${n}`;
    if (await isReserved?.(id)) continue;
    try {
      return await put(id);
    } catch (error) {
      if (!(error instanceof Refusal && error.problem.status === 412 && n < 100)) throw error;
    }
  }
}
