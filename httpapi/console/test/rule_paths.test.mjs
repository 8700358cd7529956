// Rules that are created from templates by clicking, and checked with incoming messages. scripts/README.md explains the
// numbers in the test names.
import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { assignNewCustomers, createDesk, openFromMenu } from "./desk.mjs";

const { leader } = await startNode();
const browser = await startBrowser();

const get = (path) => callApi(leader, "GET", path);
const nextAgent = async (team) => (await get(`/teams/${team}/rotation`)).next[0];

afterEach(async () => {
  for (const { id } of (await get("/rules")).items) await callApi(leader, "DELETE", `/rules/${id}`);
});

const page = await openPage(browser, leader.url);

async function openGallery() {
  await openFromMenu(page, "Rules");
  // The list can still show an earlier test's rule, whose default name is also "New rule".
  await page.locator("header").getByRole("link", { name: "New rule" }).click();
}

async function useTemplate(template) {
  await openGallery();
  await page.getByRole("main").getByRole("link", { name: template, exact: true }).click();
  await page.getByRole("button", { name: "Save and publish" }).waitFor();
  if (await page.getByLabel("Inbox", { exact: true }).count()) await select("Inbox", "All inboxes");
}

async function publish() {
  await page.getByRole("button", { name: "Save and publish" }).click();
  await page.getByText("Live", { exact: true }).and(page.locator("header *")).waitFor();
  await page.getByText("is now live").waitFor();
  assert.deepEqual(page.pageErrors, []);
}

const select = (name, label) => page.getByLabel(name, { exact: true }).selectOption({ label });

/** Publishes a rule from a template, and returns the number of clicks after the choice of inboxes. A choice from a list counts as one. */
async function publishFromTemplate(template, team, more = async () => 0) {
  await useTemplate(template);
  await select("Team", team);
  const extra = await more(page);
  await publish();
  return 4 + extra;
}

let opened = 0;

/** Opens a conversation of a new contact in Web chat, whose own team is Support. */
async function openConversation(contact, conversation = {}) {
  const id = `opened-${++opened}`;
  await callApi(leader, "PUT", `/contacts/${id}`, { name: id, ...contact });
  await callApi(leader, "POST", "/conversations", { id, inbox: "chat", contact: id, ...conversation });
  return get(`/conversations/${id}`);
}

/** What the customer was to be told in a conversation. */
async function fetchCustomerMessages(conversation) {
  const response = await fetch(`${leader.url}/v1/events?after=0&types=assignment.message_due&conversation=${conversation}`, {
    signal: AbortSignal.timeout(10_000),
  });
  let text = "";
  for await (const part of response.body.pipeThrough(new TextDecoderStream())) {
    text += part;
    const found = /"assignment_message":"([^"]*)"/.exec(text);
    if (found) return found[1];
  }
}

test("S2.8 S3.6 a rule assigns new conversations to a team by round robin", async () => {
  assert.ok((await publishFromTemplate("Round robin", "Sales")) <= 4);
  for (const name of ["Ann Lee", "Bob Ray"]) {
    const expected = await nextAgent("sales");
    const { conversation } = await sendCustomerMessage(leader, name, "chat"); // whose team is another one
    assert.equal(conversation.assignee, expected);
  }
});

test("S2.14 S2.16 qualified leads are assigned to a team, and the rule shows the criteria", async () => {
  await callApi(leader, "PUT", "/criteria", { qualified: { field: "contact.tags", op: "has", value: "lead" } });
  const clicks = await publishFromTemplate("Qualified leads", "Sales", async (page) => {
    const meaning = page.getByRole("region", { name: "Qualification criteria" });
    assert.equal(await meaning.getByLabel("Value").inputValue(), "lead");
    return 0;
  });
  assert.ok(clicks <= 4);
  const { conversation } = await sendCustomerMessage(leader, "Carla Nunes", "chat");
  assert.notEqual(conversation.team, "sales");
  const expected = await nextAgent("sales");
  await callApi(leader, "PATCH", `/contacts/${conversation.contact}`, { tags: ["lead"] });
  const { items } = await get(`/conversations?contact=${conversation.contact}`);
  assert.equal(items.find(({ id }) => id === conversation.id).team, conversation.team, "the chat stays in its team");
  assert.equal(items.find(({ id }) => id !== conversation.id).assignee, expected);
});

test("S2.11 S2.12 replies to an outbound message are assigned to a team", async () => {
  const clicks = await publishFromTemplate("Round robin", "Sales", async (page) => {
    await page.getByLabel("When").selectOption({ label: "a customer replies to an outbound message" });
    await page.getByText("Replies to automatic messages do not count.").waitFor();
    return 1;
  });
  assert.ok(clicks <= 5);
  const { conversation: other } = await sendCustomerMessage(leader, "Dan Fox", "chat");
  assert.equal(other.team, "support"); // who writes by herself is not meant
  const customer = { address: "+15559001", name: "Eve Moss" };
  await callApi(leader, "POST", "/inboxes/chat/messages", { id: "auto", direction: "outbound", to: customer });
  const expected = await nextAgent("sales");
  const { conversation } = await callApi(leader, "POST", "/inboxes/chat/messages", { id: "reply", direction: "inbound", from: customer });
  assert.equal(conversation.assignee, expected);
});

test("S3.4 S3.11 the Round Robin template assigns a lead and sends the assignment message", async () => {
  assert.ok((await publishFromTemplate("Round robin", "Sales")) <= 4);
  const expected = await nextAgent("sales");
  const { conversation } = await sendCustomerMessage(leader, "Finn Orr", "chat");
  assert.equal(conversation.assignee, expected);
  const { name } = await get(`/agents/${expected}`);
  assert.equal(await fetchCustomerMessages(conversation.id), `${name} will be helping you today.`);
});

test("S3.13 the Online Only template assigns to available agents and sends the assignment message", async () => {
  assert.ok((await publishFromTemplate("Round robin, online only", "Sales")) <= 4);
  const [away, expected] = (await get("/teams/sales/rotation")).next;
  await callApi(leader, "PUT", `/agents/${away}/presence`, { status: "away" });
  const { conversation } = await sendCustomerMessage(leader, "Gia Holt", "chat");
  assert.equal(conversation.assignee, expected);
  assert.match(await fetchCustomerMessages(conversation.id), / will be helping you today\.$/);
  await callApi(leader, "PUT", `/agents/${away}/presence`, { status: "available" });
});

test("S2.19 S3.9 the Round Robin template skips away agents and ignores capacity", async () => {
  const id = await createDesk(leader, "Plain", ["Pam", "Pat", "Pia"]);
  await callApi(leader, "PATCH", "/agents/pam", { limits: { open: 1 } });
  await callApi(leader, "PUT", "/agents/pia/presence", { status: "in_break" });
  await page.goto(`${leader.url}/#/teams/${id}`);
  await page.getByRole("switch", { name: "Pat is away" }).click();
  await publishFromTemplate("Round robin", "Plain", () => page.getByText("all except away agents").waitFor());
  assert.deepEqual(await assignNewCustomers(leader, "chat", 4), ["pam", "pia", "pam", "pia"]);
});

test("a rule's sentence always says which agents it includes", async () => {
  for (const [assign_to, words] of [
    ["anyone", "including away agents"],
    [undefined, "available agents only"], // the team's setting
  ]) {
    const steps = [{ assign: { team: "sales", assign_to } }];
    await callApi(leader, "PUT", "/rules/stored", { name: "Stored", on: { on: "conversation_opened" }, steps });
    await openFromMenu(page, "Rules");
    await page.locator(".rules li", { hasText: words }).waitFor();
  }
});

test("S3.11 S3.14 a lead who had to wait gets the edited assignment message", async () => {
  await createDesk(leader, "Night", ["Noa"]);
  await callApi(leader, "PUT", "/agents/noa/presence", { status: "unavailable" });
  await publishFromTemplate("Round robin, online only", "Night", () =>
    page.getByRole("textbox", { name: "Assignment message" }).fill("Hello {{contact.name}}, this is {{agent.name}}."),
  );
  const { conversation } = await sendCustomerMessage(leader, "Lee", "chat");
  assert.equal(conversation.assignee, null);
  await page.goto(`${leader.url}/#/people/noa`);
  await page.getByRole("button", { name: "Available", exact: true }).click();
  assert.equal(await fetchCustomerMessages(conversation.id), "Hello Lee, this is Noa.");
});

test("S3.12 a saved rule applies only once it is published, and the list of inboxes then names it", async () => {
  await useTemplate("Round robin");
  await select("Team", "Sales");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByText("This draft is not published yet.").waitFor();
  assert.equal((await openConversation()).team, "support");
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await page.getByText("This draft is not published yet.").waitFor({ state: "hidden" });
  assert.equal((await openConversation()).team, "sales");
  await openFromMenu(page, "Channels");
  await page.getByRole("listitem").filter({ hasText: "Web chat" }).getByText("The rule “Round robin” applies first").waitFor();
});

test("the gallery leads to the inboxes for plain round robin", async () => {
  await openGallery();
  const link = page.getByText("Round robin needs no rule").getByRole("link", { name: "Channels" });
  assert.equal(await link.getAttribute("href"), "#/inboxes");
  assert.equal(await page.locator('.choice-tiles [href*="round-robin"]').count(), 0);
});

test("a rule is built without a template, and lists its runs", async () => {
  await openGallery();
  await page.getByRole("link", { name: "Start from scratch" }).click();
  await page.getByRole("button", { name: "Add step" }).click();
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /^Close/ })
    .click();
  await publish();
  await sendCustomerMessage(leader, "Early Bird");
  await page.getByText("Recent runs", { exact: true }).click();
  const runs = page.locator(".rule-runs li");
  await runs.filter({ hasText: "Early Bird Completed" }).waitFor();
  await sendCustomerMessage(leader, "Late Riser");
  await runs.getByText("Late Riser").waitFor();
  assert.deepEqual(await runs.getByRole("link").allTextContents(), ["Late Riser", "Early Bird"]);
});

test("S1.10 a rule warns if an inbox's selected members exclude its team", async () => {
  const id = await createDesk(leader, "Picky", ["Kai", "Kim"], { inbox: { members: [{ agent: "kai" }] } });
  await useTemplate("Round robin");
  await select("Team", "Sales");
  await page.getByText("no member of the team can be assigned").click();
  await page.getByText(`(Manage members) of inbox ${id} excludes every member of team "sales"`).waitFor();
  await callApi(leader, "DELETE", `/inboxes/${id}`);
});

test("S2.15 the qualification criteria are saved with a new rule, and with a changed one", async () => {
  await callApi(leader, "PUT", "/criteria", { qualified: null });
  const criteria = page.getByRole("region", { name: "Qualification criteria" });
  await publishFromTemplate("Qualified leads", "Sales", async () => {
    await criteria.getByRole("button", { name: "Add condition" }).click();
    assert.equal(await page.locator(".save").count(), 1);
  });
  assert.equal((await get("/criteria")).qualified.field, "contact.vip");

  await criteria.getByRole("button", { name: "Remove condition" }).click();
  await select("Assignee", "Support");
  assert.equal(await page.locator(".save").count(), 1);
  await publish();
  await page.locator(".save").waitFor({ state: "hidden" });
  assert.equal((await get("/criteria")).qualified, null);
  assert.equal((await get("/rules/qualified-leads")).live.steps[0].assign.team, "support");
});

for (const [name, template, field, key, of] of [
  ["S3.15 language", "A team for each language", "Teams by language", "de", (language) => openConversation({ language })],
  ["S4.17 lead source", "By source", "Teams by source", "ads", (source) => openConversation({}, { attributes: { source } })],
  ["S4.20 region", "By region", "Teams by region", "eu", (region) => openConversation({ region })],
])
  test(`${name} selects the team, which then takes turns`, async () => {
    await useTemplate(template);
    await page.getByLabel(`${field}, row 1`, { exact: true }).fill(key);
    await select(`${field}, row 1: team`, "Sales");
    await select("Default team", "Support");
    await publish();
    const turns = (await get("/teams/sales/rotation")).next.slice(0, 2);
    assert.deepEqual([(await of(key)).assignee, (await of(key)).assignee], turns);
    assert.equal((await of("fr")).team, "support");
  });

test("S4.18 a tag selects the team", async () => {
  await publishFromTemplate("A tag chooses the team", "Sales", () => page.getByLabel("Tag", { exact: true }).fill("upgrade"));
  const { id, team } = await openConversation();
  assert.equal(team, "support");
  const expected = await nextAgent("sales");
  await callApi(leader, "PUT", `/conversations/${id}/tags/upgrade`, {});
  assert.equal((await get(`/conversations/${id}`)).assignee, expected);
});

test("S4.19 the time of day selects the agents who are on shift", async () => {
  await createDesk(leader, "Shifts", ["Eli", "Lev"]);
  const hour = (offset) => `${String((new Date().getUTCHours() + offset + 24) % 24).padStart(2, "0")}:00`;
  const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
  const shifts = [
    { name: "now", days, from: hour(-2), to: hour(2), agents: [{ agent: "lev" }] },
    { name: "later", days, from: hour(2), to: hour(6), agents: [{ agent: "eli" }] },
  ];
  await callApi(leader, "PUT", "/schedules/rota", { name: "Rota", zone: "UTC", shifts });
  await publishFromTemplate("By shift", "Shifts", () => select("Schedule", "Rota"));
  assert.deepEqual(await assignNewCustomers(leader, "chat", 2), ["lev", "lev"]);
});

test("S4.21 a rule assigns to a specific agent", async () => {
  await publishFromTemplate("Dedicated agent", "Sales", () => select("Agent", "Mallory Quinn"));
  assert.deepEqual(await assignNewCustomers(leader, "sms", 2), ["mallory", "mallory"]);
});

test("S4.21 a rule assigns to the agent in a contact field, whose id is on their page", async () => {
  await page.goto(`${leader.url}/#/people/mallory`);
  const id = await page.getByText("ID:").locator("code").textContent();
  await publishFromTemplate("Agent from a field", "Sales", () => page.getByLabel("Field", { exact: true }).fill("rep"));
  const withRep = async () => (await openConversation({ fields: { rep: id } }, { inbox: "sms" })).assignee;
  assert.deepEqual([await withRep(), await withRep()], ["mallory", "mallory"]);
  assert.equal((await openConversation()).team, "sales");
});

test("S4.22 a form triggers a rule", async () => {
  await publishFromTemplate("Leads from a form", "Sales", () => page.getByLabel("Form", { exact: true }).fill("demo"));
  const expected = await nextAgent("sales");
  const from = { address: "form@example.com", name: "Fern Dale" };
  await callApi(leader, "POST", "/inboxes/chat/forms", { id: "f1", form: "demo", from });
  const { items } = await get("/contacts?limit=200");
  assert.equal(items.find(({ name }) => name === from.name).owner, expected);
});
