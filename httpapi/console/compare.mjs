// Builds the console into a temporary directory, and checks that dist matches the sources and is within the size
// budget.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "vite";

const maxBytes = 150 * 1024; // compressed size of the initial load

const outDir = mkdtempSync(join(tmpdir(), "rondo-console-"));
const readFolder = (folder) => new Map(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))]));
try {
  await build({ logLevel: "error", build: { outDir, emptyOutDir: true } });
  const [committed, built] = [readFolder("dist"), readFolder(outDir)];
  const names = [...new Set([...committed.keys(), ...built.keys()])];
  const stale = names.filter((name) => !committed.get(name)?.equals(built.get(name) ?? Buffer.alloc(0)));
  const initialFiles = names.filter((name) => name === "index.html" || built.get("index.html").includes(`/console/${name}"`));
  const initialBytes = initialFiles.reduce((sum, name) => sum + gzipSync(built.get(name) ?? "").length, 0);
  if (stale.length) console.error(`dist is out of date; run npm run build in httpapi/console and commit ${stale.join(", ")}`);
  if (initialBytes > maxBytes)
    console.error(`the initial load is ${initialBytes} bytes, over the limit of ${maxBytes}; load more screens on demand`);
  process.exitCode = stale.length || initialBytes > maxBytes ? 1 : 0;
} finally {
  rmSync(outDir, { recursive: true });
}
