// Verifies an export by the recipe in the manual's "Signature format", and shares no code with Rondo.
//
//   node verify.mjs rondo.pub today.checkpoint export/*.ndjson
import { createHash, createPublicKey, verify } from "node:crypto";
import { readFileSync } from "node:fs";

const [keyText, note, ...files] = process.argv.slice(2).map((path) => readFileSync(path, "utf8"));
const bytes = (base64) => Buffer.from(base64, "base64");
const sha256 = (...parts) => createHash("sha256").update(Buffer.concat(parts)).digest();

function check(holds, problem) {
  if (!holds) {
    console.error(problem);
    process.exit(1);
  }
}

function canonical(value) {
  if (Array.isArray(value)) return `[${value.map(canonical)}]`;
  if (value === null || typeof value !== "object") return JSON.stringify(value ?? null);
  return `{${Object.keys(value).sort().map((name) => `${JSON.stringify(name)}:${canonical(value[name])}`)}}`;
}

const x = bytes(keyText.trim().split("+").slice(2).join("+")).subarray(1).toString("base64url");
const key = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x } });
const isSigned = (text, signature) => verify(null, Buffer.from(text), key, signature);

const [body, signatureLine] = note.split("\n\n");
check(isSigned(`${body}\n`, bytes(signatureLine.trim().split(" ")[2]).subarray(4)), "the checkpoint's signature is wrong");

function readCheckpoint(text) {
  const [, size, root, first, , , subtrees] = text.split("\n").map((line) => line.split(" "));
  return { size: Number(size[0]), root: root[0], first: Number(first[1]), subtrees: subtrees.slice(1).map(bytes) };
}

const events = files.flatMap((text) => text.split("\n").filter(Boolean).map((line) => JSON.parse(line)));
events.forEach((event, i) => {
  const { signature, ...proof } = event.data.proof;
  check(isSigned(canonical({ ...event, data: { ...event.data, proof } }), bytes(signature)), `event ${event.id} was changed`);
  check(proof.previous === events[i - 1]?.id, `an event is missing before ${event.id}`);
});
check(events.some((event) => event.data.checkpoint === note), "the end is cut");

const paths = [
  "id type time",
  ...`number seq actor asserted conversation proof.contact inbox team agent group account owner status from until
    priority turns refunds offer outcome checkpoint requires routing configuration baseline`.split(/\s+/).map((name) => `data.${name}`),
  ...`kind trigger reason rule restriction assignee previous_assignee cursor_before cursor_after consumed_turn undoes
    passed_over passed_over_counts notes`.split(/\s+/).map((name) => `data.decision.${name}`),
].flatMap((names) => names.split(" "));
const leaf = (event) => canonical(paths.map((path) => path.split(".").reduce((value, name) => value?.[name], event)));

const wanted = readCheckpoint(note);
const start = events.find((event) => event.data.number).data.number;
const earlier = events.filter((event) => event.data.checkpoint).map((event) => readCheckpoint(event.data.checkpoint));
let { size, subtrees } = start <= wanted.first ? { size: 0, subtrees: [] } : earlier.find((c) => c.first === wanted.first && c.first + c.size >= start);

const parent = (left, right) => sha256(Buffer.of(1), left, right);
for (const event of events) {
  if (event.data.number !== wanted.first + size || size === wanted.size) continue;
  subtrees.push(sha256(Buffer.of(0), Buffer.from(leaf(event))));
  for (let n = size++; n % 2 === 1; n = (n - 1) / 2) subtrees.push(parent(...subtrees.splice(-2)));
}
const root = subtrees.reduceRight((right, left) => parent(left, right)).toString("base64");
check(size === wanted.size && root === wanted.root, "the events do not match the checkpoint");
console.log(`valid: ${size} events, root ${root}`);
