// Reports keys that a translation lacks. The compiler checks all keys except those of tables typed as Labels.
import { readdirSync } from "node:fs";
import { runnerImport } from "vite";

const loadTexts = async (name) => (await runnerImport(`./src/texts/${name}.ts`, { logLevel: "error" })).module[name];

const findMissingKeys = (all, translation, path) =>
  Object.entries(all).flatMap(([key, text]) => {
    if (translation[key] === undefined) return [`${path}.${key}`];
    return text && typeof text === "object" ? findMissingKeys(text, translation[key], `${path}.${key}`) : [];
  });

const english = await loadTexts("en");
const languages = readdirSync("src/texts").flatMap((file) => /^([a-z]{2})\.ts$/.exec(file)?.[1] ?? []);
const missingKeys = (await Promise.all(languages.map(async (name) => findMissingKeys(english, await loadTexts(name), name)))).flat();
for (const path of missingKeys) console.error(`src/texts: ${path} is missing`);
process.exitCode = missingKeys.length ? 1 : 0;
