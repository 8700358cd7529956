// The steps of tutorial.md, shared by tutorial.test.mjs and screenshots.mjs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { openPage } from "./cluster.mjs";

const tutorial = readFileSync(new URL("../../manual/tutorial.md", import.meta.url), "utf8");

/** Returns `text`, and fails unless the tutorial contains it. */
function requireInTutorial(text) {
  assert.ok(tutorial.includes(text), `tutorial.md does not contain: ${text}`);
  return text;
}

/**
 * Follows the tutorial on an empty cluster. Fails if the console differs from the tutorial, or if the tutorial has a label
 * in bold that no step uses. Calls `screenshot(name, page)` wherever the tutorial shows an image.
 */
export async function followTutorial(browser, node, { screenshot = async () => {}, ...settings } = {}) {
  const unused = new Set(Array.from(tutorial.matchAll(/\*\*(.+?)\*\*/g), ([, name]) => name));
  const label = (name) => {
    requireInTutorial(`**${name}**`);
    unused.delete(name);
    return name;
  };
  const page = await openPage(browser, node.url, settings);
  const control = (role, name) => page.getByRole(role, { name: label(name), exact: true });
  const image = (name, of = page) => {
    requireInTutorial(`(images/tutorial-${name}.webp)`);
    return screenshot(`tutorial-${name}`, of);
  };
  const sendAnother = async (customer, agent) => {
    requireInTutorial(`| ${customer} | ${agent} |`);
    await control("button", "Send another test message").click();
    await page.getByText(`${customer} assigned to ${agent}.`).waitFor();
  };

  // Steps 1 and 2: add three agents.
  await control("heading", "Add your agents").waitFor();
  for (const name of ["Ana Ruiz", "Ben Carter", "Cho Martin"]) {
    await control("textbox", "Name").fill(requireInTutorial(name));
    await control("button", "Add").click();
  }
  const [channel, method, ...countries] = await page.locator("main option:checked").allTextContents(); // the time zone picks the country
  assert.deepEqual([channel, method, countries.length], [label("SMS"), label("Round robin"), 1]);

  // Step 3: send test messages.
  await control("button", "Send a test message").click();
  await page.getByText(requireInTutorial("Customer 1 assigned to Ana Ruiz.")).waitFor();
  await sendAnother("Customer 2", "Ben Carter");
  await sendAnother("Customer 3", "Cho Martin");
  await sendAnother("Customer 4", "Ana Ruiz");
  await page.locator(".ring").getByText("then Cho Martin").waitFor(); // Ben is next
  await page.locator(".ring").getByText("2 open").waitFor();
  await image("start");

  // Step 4: set an agent to Away in a second tab.
  const [team] = await Promise.all([
    page.context().waitForEvent("page"),
    control("link", "Team settings").click({ modifiers: ["ControlOrMeta"] }),
  ]);
  await team.bringToFront();
  const member = team.locator(".members li", { hasText: "Ben Carter" });
  await member.getByText(label("Away"), { exact: true }).click();
  await member.getByText("away", { exact: true }).waitFor();
  await member.getByRole("switch", { checked: true }).waitFor();
  await image("team", team);
  await page.bringToFront();
  await sendAnother("Customer 5", "Cho Martin");
  await sendAnother("Customer 6", "Ana Ruiz");

  // Step 5: the overview.
  await control("link", "Overview").click();
  await control("heading", "Decisions").waitFor();
  const decision = page.locator(".stream li", { hasText: "Customer 5" });
  await decision.getByText(requireInTutorial("next in rotation, skipped Ben Carter (away)")).waitFor();
  await page.locator(".turns li", { hasText: "Ana Ruiz" }).getByText("3", { exact: true }).waitFor(); // open conversations
  await page.getByText("Nothing needs attention.").waitFor();
  await page.locator(".hour-bars i").first().waitFor();
  await image("overview");

  // Step 6: the timeline.
  await control("link", "Customer 5").click();
  const [, entry] = /^> (.+)$/m.exec(tutorial);
  await page.locator(".story").getByText(entry, { exact: true }).waitFor();
  await image("timeline");

  // Step 7: the fairness report.
  await control("link", "Reports").click();
  await control("link", "Fairness").click();
  assert.equal(await page.getByRole("combobox", { name: "Period" }).inputValue(), "today");
  const row = (agent) => page.locator(".turns-report tbody tr", { hasText: agent });
  await row("Ben Carter").getByText(requireInTutorial("Ben Carter kept 1 fewer than an even share, because they were away.")).waitFor();
  for (const [agent, turns] of Object.entries({ "Ana Ruiz": 3, "Ben Carter": 1, "Cho Martin": 2 }))
    assert.match(await row(agent).ariaSnapshot(), new RegExp(`${turns} kept, share 2\\b`));
  await image("report");

  // Step 8: the agent returns and gets the next conversation.
  await control("link", "Agents").click();
  await page.getByRole("switch", { name: "Ben Carter" }).click();
  await page.getByText("Ben Carter is now available.").waitFor();
  const [, curl] = /```sh\n(curl .*?)```/s.exec(tutorial);
  execFileSync("sh", ["-c", curl.replace("http://127.0.0.1:4600", node.url)]);
  await control("link", "Overview").click();
  await page.locator(".stream li", { hasText: requireInTutorial("Dana Holt assigned to Ben Carter") }).waitFor();

  assert.deepEqual([...unused], [], "labels in tutorial.md that no step uses");
  assert.deepEqual(page.pageErrors, []);
}
