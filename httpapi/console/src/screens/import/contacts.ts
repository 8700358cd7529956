import { type Contact, type ContactPage, newKey } from "../../../client/rondo";
import { api } from "../../data/api";
import { agents } from "../../data/directory";
import { dryRun } from "./batch";
import type { ImportRow } from "./columns";
import {
  buildWrite,
  checkEmail,
  describeChanges,
  findNamed,
  isId,
  keepDifferences,
  namesMatch,
  type PlannedRow,
  planRows,
  RowError,
  readId,
} from "./plan";

const addressesOf = (row: ImportRow) => [...row.list("email"), ...row.list("phone")];

/** Plans the import of contacts. A row updates the contact that has its id or one of its addresses. */
export async function planContacts(rows: ImportRow[]): Promise<PlannedRow[]> {
  const [byAddress, byId, companyField] = await Promise.all([
    lookUp(rows.flatMap(addressesOf), (address) => `/v1/contacts?${new URLSearchParams({ address })}`),
    lookUp(rows.map((row) => row.text("id")).filter(isId), (id) => `/v1/contacts/${id}`),
    rows.some((row) => row.text("company")) ? fetchCompanyField() : "",
  ]);
  return planRows(rows, (row, claim) => {
    const [id, addresses] = [readId(row), readAddresses(row)];
    if (!id && !addresses.length) throw new RowError("noAddress");
    const [existing, other] = new Map(
      [byId.get(id), ...addresses.map((address) => byAddress.get(address))].flatMap((found) => (found ? [[found.id, found]] : [])),
    ).values();
    if (existing && other) throw new RowError("twoContacts", { first: existing.name || existing.id, second: other.name || other.id });
    const added = addresses.filter((address) => !byAddress.has(address));
    if (existing && !isSamePerson(existing, row, added.length < addresses.length))
      throw new RowError("otherPerson", { name: existing.name, id: existing.id });
    const changes = readChanges(row, existing, added, companyField);
    // The id survives an erasure, so a generated one is random.
    const target = existing?.id ?? (id || newKey());
    claim([`id ${target}`, ...addresses.map((address) => `address ${spellingKey(address)}`)]);
    return {
      name: row.name || existing?.name || addresses[0] || id,
      outcome: !existing ? "created" : changes.length ? "changed" : "unchanged",
      detail: describeChanges(changes.filter(({ field }) => existing || field !== "name")),
      writes: changes.length || !existing ? [buildWrite(`/v1/contacts/${target}`, existing?.revision, changes)] : [],
    };
  });
}

/** Finds stored contacts in batches. The server compares the addresses, because only it knows all their spellings. */
async function lookUp(keys: string[], path: (key: string) => string): Promise<Map<string, Contact>> {
  const distinct = [...new Set(keys)];
  const results = await dryRun(distinct.map((key) => ({ method: "GET", path: path(key) })));
  const found = new Map<string, Contact>();
  results.forEach(({ refusal, body }, index) => {
    if (refusal && ![400, 404, 422].includes(refusal.problem.status)) throw refusal; // an invalid address is reported with its row
    const response = refusal ? undefined : (body as unknown as Contact | ContactPage);
    const contact = response && "items" in response ? response.items[0] : response;
    if (contact) found.set(distinct[index] ?? "", contact);
  });
  return found;
}

const fetchCompanyField = async () => (await api.call("GET /v1/account-settings", {})).data.field;

const spellingKey = (address: string) => (address.includes("@") ? address.toLowerCase() : address.replace(/[\s()./-]/g, ""));

function readAddresses(row: ImportRow): string[] {
  // Several people's numbers round to the same text, such as 4,91512E+12.
  const rounded = row.cells("phone").find((cell) => /^\+?\d([.,]\d+)?e\+?\d+$/i.test(cell));
  if (rounded) throw new RowError("roundedNumber", { value: rounded });
  row.list("email").forEach(checkEmail);
  return [...new Map(addressesOf(row).map((address) => [spellingKey(address), address])).values()];
}

/** A shared address alone proves nothing, because colleagues share a switchboard. Neither does an id from another product. */
function isSamePerson(contact: Contact, row: ImportRow, sharesAddress: boolean): boolean {
  const id = row.text("id");
  if (id && id !== contact.id) return false;
  if (id && (sharesAddress || !contact.addresses.length || !addressesOf(row).length)) return true;
  return contact.addresses.includes(contact.name) || namesMatch(contact.name, row.name);
}

/** Spells a label with the characters of an id: "Key Café" becomes Key-Cafe. The server rejects a label that has none of them. */
const toIdCharacters = (text: string) =>
  text
    .replaceAll("ß", "ss")
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .replace(/[^\w.:@+-]+/g, "-")
    .replace(/^-+|-+$/g, "") || text;

function readChanges(row: ImportRow, existing: Contact | undefined, added: string[], companyField: string) {
  const owner = row.text("owner") ? findNamed(agents.value, row.text("owner")) : null;
  if (owner === undefined) throw new RowError("unknownAgent", { value: row.text("owner") });
  const name = row.name || (existing ? "" : added[0]);
  const company = row.text("company");
  const addresses = [...(existing?.addresses ?? []), ...added];
  const labels = row.list("tags").filter((label) => !label.startsWith("* ")); // Google's own, such as "* myContacts"
  const tags = [...new Set([...(existing?.tags ?? []), ...labels.map(toIdCharacters)])];
  const [emails, phones] = [true, false].map((wanted) => added.filter((address) => address.includes("@") === wanted));
  const previousOwner = agents.value.get(existing?.owner ?? "");
  const isNamesake = previousOwner?.name === owner?.name && previousOwner?.id !== owner?.id;
  return keepDifferences([
    { field: "name", from: existing?.name, to: name, body: { name } },
    { field: "email", from: null, to: emails, body: { addresses } },
    { field: "phone", from: null, to: phones, body: { addresses } },
    { field: "company", from: existing?.fields[companyField], to: company, body: { fields: { [companyField]: company } } },
    { field: "owner", from: isNamesake ? previousOwner?.id : previousOwner?.name, to: owner?.name, body: { owner: owner?.id } },
    { field: "tags", from: existing?.tags, to: tags, body: { tags } },
    ...(["language", "region"] as const).map((field) => {
      const to = toIdCharacters(row.text(field));
      return { field, from: existing?.[field], to, body: { [field]: to } };
    }),
  ]);
}
