// While OPEN_FILE exists, visitors load a page with the printed form, and click its button once: HTML_FILE OPEN_FILE ADDRESS CA_PIN
// Each visit prints "sent NAME", and then "thanked" or "failed" with the name, the number of requests and the milliseconds.
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const { chromium } = createRequire(new URL("../../../httpapi/console/", import.meta.url))("playwright-core");
const [htmlFile, openFile, address, pin] = process.argv.slice(2);
const concurrentVisitors = 4;

const site = createServer((_, response) => response.setHeader("Content-Type", "text/html").end(readFileSync(htmlFile)));
await once(site.listen(0, "127.0.0.1"), "listening");
const browser = await chromium.launch({
  executablePath: "/usr/bin/chromium-headless-shell",
  args: ["--disable-gpu", `--host-resolver-rules=MAP *.example.com ${address}`, `--ignore-certificate-errors-spki-list=${pin}`],
});

async function visitRepeatedly(_, lane) {
  const page = await browser.newPage({ locale: "en-GB" }); // with connections of its own
  let requests = 0;
  page.on("request", (request) => (requests += request.method() === "POST"));
  for (; ; await sleep(Math.random() * 600)) {
    if (!existsSync(openFile)) continue;
    const name = `browser${Date.now()}${lane}`;
    console.log(`sent ${name}`);
    await page.goto(`http://127.0.0.1:${site.address().port}/`);
    const start = Date.now();
    requests = 0;
    await page.evaluate((name) => {
      document.querySelector("[name=name]").value = name;
      document.querySelector("[name=email]").value = `me@${name}.test`;
      document.querySelector("button").click();
    }, name);
    const thanks = page.waitForFunction(() => document.body.innerText.includes("Thank you"), null, { polling: 100, timeout: 100_000 });
    const result = await thanks.then(
      () => "thanked",
      () => "failed",
    );
    console.log(`${result} ${name} ${requests} ${Date.now() - start}`);
  }
}

await Promise.all(Array.from({ length: concurrentVisitors }, visitRepeatedly));
