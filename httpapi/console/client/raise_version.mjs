// Raises the package's minor version if its contents have changed, because package managers cache by version.
// Run generate.mjs first.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";

const clientDir = new URL(".", import.meta.url);
const manifestFile = new URL("package.json", clientDir);
const manifest = JSON.parse(readFileSync(manifestFile, "utf8"));
const { version, contentDigest, ...settings } = manifest;

const hash = createHash("sha256").update(JSON.stringify(settings));
const sources = readdirSync(clientDir).filter((name) => name.endsWith(".ts") || name.startsWith("tsconfig"));
for (const name of sources.sort()) hash.update(name).update(readFileSync(new URL(name, clientDir)));
const digest = hash.digest("hex").slice(0, 16);

if (digest !== contentDigest) {
  const [major, minor] = version.split(".").map(Number);
  const raised = { ...manifest, version: `${major}.${minor + 1}.0`, contentDigest: digest };
  writeFileSync(manifestFile, `${JSON.stringify(raised, null, 2)}\n`);
}
