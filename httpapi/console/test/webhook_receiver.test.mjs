// The function with which a receiver verifies webhooks, as httpapi/manual/events.md shows it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHmac } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";

const consoleDir = fileURLToPath(new URL("..", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "rondo-receiver-"));
after(() => rmSync(folder, { recursive: true }));

test("the receiver of the page knows what Rondo has sent", async () => {
  const [, shown] = /```ts\n(.*?)```/s.exec(readFileSync(join(consoleDir, "../manual/events.md"), "utf8"));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "receiver.ts"), shown);
  const strict = ["--strict", "--target", "es2022", "--module", "nodenext", "--lib", "es2022,dom", "--types", ""];
  execFileSync(join(consoleDir, "node_modules/.bin/tsc"), [...strict, "receiver.ts"], { cwd: folder, stdio: "inherit" });
  const { sentByRondo } = await import(pathToFileURL(join(folder, "receiver.js")));

  const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
  const body = '{"type":"webhook.test","name":"Zoë"}';
  const call = (at, by = secret) => {
    const code = createHmac("sha256", Buffer.from(by.slice(6), "base64"))
      .update(`7.1.${at}.${body}`)
      .digest("base64");
    return new Headers({ "webhook-id": "7.1", "webhook-timestamp": at, "webhook-signature": `v1,AAAA v1,${code}` });
  };
  const now = Math.floor(Date.now() / 1000);
  assert.equal(await sentByRondo(call(now), body, secret), true);
  assert.equal(await sentByRondo(call(now), `${body} `, secret), false);
  assert.equal(await sentByRondo(call(now - 400), body, secret), false);
  assert.equal(await sentByRondo(call(now, "whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD"), body, secret), false);
  assert.equal(await sentByRondo(new Headers(), body, secret), false);
});
