// Signs in once, and then reports each agent named "Witness N" that the open console shows: SITE ADDRESS CA_PIN NAME PASSWORD
import { createRequire } from "node:module";

const { chromium } = createRequire(new URL("../../../httpapi/console/", import.meta.url))("playwright-core");
const [site, address, pin, name, password] = process.argv.slice(2);

const browser = await chromium.launch({
  executablePath: "/usr/bin/chromium-headless-shell",
  args: ["--disable-gpu", `--host-resolver-rules=MAP *.example.com ${address}`, `--ignore-certificate-errors-spki-list=${pin}`],
});
const page = await browser.newPage({ locale: "en-GB" });
page.setDefaultTimeout(100_000);
await page.goto(`${site}/#/people`);
await page.getByLabel("Your id or e-mail address").fill(name);
await page.getByLabel("Password").fill(password);
await page.getByRole("button", { name: "Sign in", exact: true }).click();
await page.getByText("Ada Lind").first().waitFor();
page.on("domcontentloaded", () => {
  throw new Error(`the console was replaced by ${page.url()}`);
});
console.log("signed in");

for (let number = 1; ; number++) {
  await page.getByText(`Witness ${number}`).first().waitFor({ timeout: 0 }); // the test has the deadline
  console.log(`saw witness ${number}`);
}
