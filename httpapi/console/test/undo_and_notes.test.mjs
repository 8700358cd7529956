// Undo, typed text and offers, at a phone's and a desk's width in both languages. RONDO_SCREENSHOTS names a directory for pictures.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes, waitUntilSettled } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
const read = (path, pick) => async () => pick(await api("GET", path));
const button = (within, name) => within.getByRole("button", { name }).first();
const notesOf = (id) => read(`/conversations/${id}/story`, ({ moments }) => moments.flatMap(({ note }) => note ?? []));
await api("PUT", "/agents/root", { name: "Root", role: "admin" });

const settings = ["en-GB", "de-DE"].flatMap((locale) => [390, 1280].map((width) => ({ locale, width })));

/** Runs a test in each setting. `id` is unique to the run. */
function testEverywhere(title, run, list = settings) {
  for (const { locale, width } of list)
    test(`${title} (${locale}, ${width} px)`, async () => {
      const id = `${title.split(" ")[0]}-${locale.slice(0, 2)}${width}`.toLowerCase();
      let page;
      const open = async (as, route) => {
        const viewport = { width, height: 800 };
        page = await openPage(browser, `${node.url}/#/${route}`, { as, locale, viewport, countsRequests: true, reducedMotion: "reduce" });
        page.setDefaultTimeout(15_000);
        return page;
      };
      const photograph = async (name) => {
        if (!process.env.RONDO_SCREENSHOTS) return;
        await waitUntilSettled(page);
        await page.screenshot({ path: `${process.env.RONDO_SCREENSHOTS}/${id}-${name}.png` });
      };
      await run({ id, open, photograph, width });
      assert.deepEqual(page.pageErrors, []);
    });
}

testEverywhere("onboarding includes a name that was typed but not added", async ({ open }) => {
  const page = await open("", "start");
  let members;
  await page.route("**/v1/changes", (route) => {
    members = JSON.stringify(route.request().postDataJSON());
    return route.fulfill({ status: 422, contentType: "application/problem+json", body: '{"status":422,"code":"invalid"}' });
  });
  await page.locator(".names input").fill("Nora Typed");
  await page.locator(".begin .button.main").click();
  await page.locator(".chosen").getByText("Nora Typed").waitFor();
  await eventually(() => /Nora Typed/.test(members), true);
});

testEverywhere("junk is undone in bulk with its quota, and can be found and recognised", async ({ id, open, photograph }) => {
  await createDesk(node, id, [`${id}-Ida`, `${id}-Jon`], { team: { rate: { limit: 2, period: "month" } } });
  const leads = [];
  for (const n of [1, 2, 3, 4]) {
    await api("PUT", `/contacts/${id}-${n}`, { name: `Lead ${n}` });
    leads.push((await api("POST", `/contacts/${id}-${n}/assign`, { team: id, keep_open: true })).conversation);
  }
  const page = await open("root", `conversations?team=${id}`);
  await page.getByText("Lead 4").waitFor();
  await page.locator("thead [type=checkbox]").check();
  await button(page.locator(".bulk-bar"), /^(Junk|Spam)$/).click();
  await button(page, /^(Close as junk|Als Spam schließen)$/).click();
  await page.locator(".bulk .button.main").dblclick();
  await button(page.locator(".bulk"), /^(Undo|Rückgängig)$/).click();
  await page.getByRole("heading", { name: /Not junk|Kein Spam/ }).waitFor();
  await page.getByText(/^(Changed|Geändert): 4$/).waitFor();
  await photograph("undone");
  assert.deepEqual(await read(`/teams/${id}/rotation`, ({ members }) => members.map(({ rate }) => rate.used))(), [2, 2]);
  await page.locator(".bulk .button.main").click();

  await api("PUT", `/conversations/${leads[0].id}/junk`, { block: true });
  await button(page, /More filters|Weitere Filter/).click();
  await button(page.locator(".list-filters"), /^(Junk|Spam)/).click();
  await button(page, /Only junk|Nur Spam/).click();
  await page.keyboard.press("Escape");
  await eventually(() => page.locator("tbody tr:has(a)").count(), 1);
  await page
    .locator("tbody")
    .getByText(/^(Junk|Spam)$/)
    .filter({ visible: true })
    .waitFor();
  await photograph("list");
  await page.goto(`${node.url}/#/story/${leads[0].id}`);
  await page.locator(".head .tag", { hasText: /^(Junk|Spam)$/ }).waitFor();
  const entry = page.locator(".story").getByText(/(Marked as junk|Als Spam markiert)\..*Ida.*(owner|Betreuer).*(blocked|blockiert)/);
  await entry.scrollIntoViewIfNeeded();
  await photograph("timeline");
  await api("DELETE", `/conversations/${leads[0].id}/junk`);
  const undone = page.locator(".story").getByText(/Marked as not junk|Spam-Markierung.* aufgehoben/);
  await eventually(() => undone.count(), 2);
  assert.equal(await entry.count(), 1);
});

testEverywhere("transfer takes a typed note along, and an agent can undo it until it is opened", async ({ id, open, photograph }) => {
  const [sender, receiver] = [`${id}-sam`, `${id}-rae`];
  await createDesk(node, id, [sender]);
  await createDesk(node, `${id}-billing`, [receiver]);
  const { conversation } = await sendCustomerMessage(node, "Kim Lund", id);
  const place = read(`/conversations/${conversation.id}`, ({ team, assignee }) => [team, assignee]);
  const page = await open(sender, `story/${conversation.id}`);
  const transfer = async () => {
    await button(page.getByRole("dialog"), `${id}-billing`).click();
    await eventually(place, [`${id}-billing`, receiver]);
  };
  await page.locator(".notes textarea").fill("Charged twice in May");
  await page.locator("[data-key=p]").click();
  assert.equal(await page.locator(".menu textarea").inputValue(), "Charged twice in May");
  await photograph("menu");
  await transfer();
  await page.locator("#toast [data-key=z]").click();
  await eventually(place, [id, sender]);
  assert.deepEqual(await notesOf(conversation.id)(), ["Charged twice in May"]);
  assert.equal(await page.locator(".notes textarea").inputValue(), "");
  await page.locator(".story").getByText("Charged twice in May").waitFor();
  const note = await page.locator(".notes li").boundingBox();
  assert.ok(note.y + note.height < 800, "the note is below the first screen");
  await photograph("note");

  await page.locator("[data-key=p]").click();
  await transfer();
  await api("POST", `/conversations/${conversation.id}/read`, undefined, { "Rondo-Actor": `agent:${receiver}` });
  await page.locator("#toast [data-key=z]").click();
  await page.getByText(/You can no longer undo|nicht mehr rückgängig/).waitFor();
  assert.deepEqual(await place(), [`${id}-billing`, receiver]);
});

testEverywhere("lead notes reach an owner who has nothing open, and leave no draft", async ({ id, open, photograph }) => {
  await createDesk(node, id, [`${id}-Ann`, `${id}-Oli`]);
  await api("PUT", `/contacts/${id}`, { name: "Cal Caller", addresses: [`${id}@example.com`], owner: `${id}-oli` });
  const page = await open("root", "contacts");
  await button(page, /^(New lead|Neuer Lead)$/).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("Cal Caller");
  await dialog.getByLabel(/Phone number|Telefonnummer/).fill(`${id}@example.com`);
  await dialog.getByRole("combobox").selectOption(id);
  await dialog.locator("textarea").fill("Wants 40 seats");
  await dialog.locator("[type=submit]").click();
  await page.locator(".notes li").getByText("Wants 40 seats").waitFor();
  await photograph("owner");
  const { items } = await api("GET", `/conversations?contact=${id}`);
  assert.deepEqual([items.length, items[0].status, items[0].assignee], [1, "open", `${id}-oli`]);
  assert.equal((await sendCustomerMessage(node, "Next", id)).conversation.assignee, `${id}-ann`);
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify(sessionStorage)), /Cal Caller/);
});

testEverywhere("status changes keep a running vacation", async ({ id, open }) => {
  await createDesk(node, id, [`${id}-val`, `${id}-dep`]);
  const until = new Date(Date.now() + 5 * 86_400_000).toISOString();
  await api("PUT", `/agents/${id}-val/presence`, { status: "away", until, deputy: `${id}-dep`, reason: "Vacation" });
  const vacation = read(`/agents/${id}-val`, ({ presence: { status, until, deputy, reason } }) => ({ status, until, deputy, reason }));
  const before = await vacation();
  const page = await open(`${id}-val`, "conversations");
  await page.locator(".status-button").click();
  await page.locator(".menu [aria-pressed]").nth(3).click();
  await page.locator("#toast p:not(:empty)").waitFor();
  assert.deepEqual(await vacation(), before);
  assert.match(await page.locator("#toast").innerText(), /time off continues: Vacation|Abwesenheit läuft weiter: Vacation/);
});

testEverywhere("unsaved work survives leaving its page, and a merge names what it deletes", async ({ id, open, photograph }) => {
  await createDesk(node, id, [`${id}-Uma`]);
  const page = await open("root", "rules/new/by-keyword");
  const leaveAndReturn = async () => {
    await page.evaluate(() => location.assign("#/contacts"));
    await button(page, /^(New lead|Neuer Lead)$/).waitFor();
    await page.goBack();
  };
  const asksBeforeClosing = () => page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));
  const fillsAndKeeps = async (field, name) => {
    await field.fill("refund");
    await field.blur();
    await leaveAndReturn();
    await page.locator(".chip", { hasText: "refund" }).waitFor();
    assert.equal(await asksBeforeClosing(), true);
    await photograph(name);
  };
  const discard = /^(Discard|Verwerfen)$/;
  await fillsAndKeeps(page.locator(".form input[type=text]").first(), "template");
  await page.getByRole("link", { name: discard }).click();
  assert.equal(await asksBeforeClosing(), false);

  await page.evaluate((id) => location.assign(`#/teams/${id}`), id);
  await page.getByRole("link", { name: /Leave calendar|Urlaubskalender/ }).click();
  await page.locator(".leave [type=url]").fill("https://calendar.example/secret.ics");
  await fillsAndKeeps(page.locator(".leave input[type=text]").last(), "calendar");
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify(sessionStorage)), /secret\.ics/);
  await button(page, discard).click();
  assert.equal(await asksBeforeClosing(), false);

  await api("PUT", `/contacts/${id}-1`, { name: "Mia Holt", fields: { company: "Acme", size: "9" } });
  await api("PUT", `/contacts/${id}-2`, { name: `Twin ${id}`, fields: { company: "Globex", size: "9" } });
  await page.evaluate((id) => location.assign(`#/contacts/${id}-1`), id);
  await button(page, /^(Merge|Zusammenführen)/).click();
  await page.getByRole("dialog").locator("input").fill(`Twin ${id}`);
  await button(page.getByRole("dialog"), `Twin ${id}`).click();
  assert.doesNotMatch(await page.getByText(/company.*Acme.*Globex/).innerText(), /size/);
  await photograph("merge");
});

testEverywhere("twice clicking Accept or Open conversation reports no failure", async ({ id, open }) => {
  await createDesk(node, id, [`${id}-Tia`], { team: { rotation: { offer_seconds: 600 } } });
  const clickTwice = async (page, target, path) => {
    const responses = [];
    page.on("response", (response) => response.url().endsWith(path) && responses.push(response.ok()));
    await target.evaluate((element) => [element.click(), element.click()]);
    await eventually(() => responses, [true, false]);
    await waitUntilSettled(page);
    return page.locator("#toast").innerText();
  };
  await sendCustomerMessage(node, "Kim Lund", id);
  const page = await open(`${id}-tia`, "conversations");
  assert.match(await clickTwice(page, page.locator(".offers [data-key=a]"), "/accept"), /Kim Lund/);

  const connector = { name: "Post", kind: "email", inbox: id, settings: { own: "help@acme.example" }, secrets: { token: "hush-hush" } };
  await api("PUT", `/connectors/${id}`, connector);
  const body = `From: ${id}@firm.example\r\nTo: help@acme.example\r\nMessage-ID: <${id}@firm>\r\nPrecedence: bulk\r\n\r\nHello`;
  await fetch(`${node.url}/v1/connectors/${id}/deliveries`, { method: "POST", headers: { Authorization: "Bearer hush-hush" }, body });
  const admin = await open("root", `connections/in/${id}`);
  const recover = admin
    .locator("li", { hasText: `${id}@firm.example` })
    .getByRole("button")
    .first();
  assert.match(await clickTwice(admin, recover, "/recover"), /is now a conversation|ist jetzt eine Konversation/);
});

testEverywhere("requeue in the list keeps the customers' places", async ({ id, open }) => {
  await createDesk(node, id, [`${id}-Abe`]);
  const early = (await sendCustomerMessage(node, "Early", id)).conversation;
  await api("PUT", `/agents/${id}-abe/presence`, { status: "unavailable" });
  await sendCustomerMessage(node, "Late", id);
  const page = await open("root", `conversations?assignee=${id}-abe`);
  await page.locator("tbody [type=checkbox]").check();
  await button(page.locator(".bulk-bar"), /^(Requeue|Neu verteilen)$/).click();
  await page.locator(".bulk .button.main").click();
  await eventually(
    read(`/conversations/${early.id}`, (row) => row.queue_position),
    1,
  );
});

/** Runs in the page. Lists the controls that an offer covers, even after scrolling. */
function listCoveredControls() {
  const scope = document.querySelector("dialog[open]") ?? document.getElementById("console");
  const strip = document.querySelector(".offers");
  const isCovered = (control) => {
    const [own, offers] = [control.getBoundingClientRect(), strip.getBoundingClientRect()];
    return own.bottom > offers.top + 1 && own.top < offers.bottom - 1;
  };
  return [...scope.querySelectorAll("a[href], button, input, select, textarea, summary")]
    .filter((control) => !strip.contains(control) && control.checkVisibility())
    .filter((control) => {
      if (isCovered(control)) control.scrollIntoView({ block: "nearest" });
      return isCovered(control);
    })
    .map((control) => control.ariaLabel ?? control.textContent);
}

testEverywhere(
  "offers cover no control",
  async ({ id, open, photograph }) => {
    const agent = `${id}-ola`;
    await createDesk(node, id, [agent]);
    await api("PATCH", `/agents/${agent}`, { role: "admin" });
    const { conversation } = await sendCustomerMessage(node, "Kim Lund", id);
    await api("PATCH", `/teams/${id}`, { rotation: { offer_seconds: 600 } });
    const page = await open(agent, `story/${conversation.id}`);
    const check = async (name) => {
      await waitUntilSettled(page);
      await photograph(name);
      assert.deepEqual({ [name]: await page.evaluate(listCoveredControls) }, { [name]: [] });
    };
    await page.locator("[data-key=p]").click();
    await sendCustomerMessage(node, "Eli Gold", id); // arrives while a menu is open
    await page.locator(".asked-card").waitFor();
    await check("menu");
    await page.keyboard.press("Escape");
    await check("story");
    const [actions, offers] = await Promise.all([".conversation-actions", ".offers"].map((part) => page.locator(part).boundingBox()));
    assert.ok(actions.y + actions.height <= offers.y);
    for (const route of [`conversations/${conversation.id}`, "now", `teams/${id}`, "rules/new/by-keyword", "contacts"]) {
      await page.evaluate((route) => location.assign(`#/${route}`), route);
      await check(route.split("/")[0]);
    }
    await button(page, /^(New lead|Neuer Lead)$/).click();
    await check("dialog");
    await page.keyboard.press("Escape");
    await page.locator(".status-button").click();
    await check("status");
  },
  [...settings, { locale: "de-DE", width: 820 }, { locale: "en-GB", width: 1920 }],
);
