// Generates schema.ts, the types of all API operations, from the OpenAPI document. Every build runs this script,
// so schema.ts is not committed.
import { readFileSync, writeFileSync } from "node:fs";
import { parse } from "yaml";

const clientDir = new URL(".", import.meta.url);
const document = parse(readFileSync(new URL("../../openapi.yaml", clientDir), "utf8"));

const typeName = (name) => name.replace(/(?:^|[^A-Za-z0-9]+)([A-Za-z0-9])/g, (_, first) => first.toUpperCase());
const propertyKey = (name) => (/^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name));
const resolveRef = (node) =>
  node?.$ref
    ? node.$ref
        .slice(2)
        .split("/")
        .reduce((at, part) => at[part], document)
    : node;

function renderComment(text, indent) {
  const escaped = (text ?? "").trim().replaceAll("*/", "* /");
  const lines = escaped.split("\n").map((line) => ` ${line}`.trimEnd());
  return escaped ? `${indent}/**${lines.join(`\n${indent} *`)} */\n` : "";
}

function renderType(schema, indent = "") {
  // A schema with only a description accepts any value, such as a message's text, which is usually a string.
  if (!schema || Object.keys(schema).every((key) => key === "description")) return "unknown";
  // The released types stay, so that programs compile: an open enum is the union of its known values.
  if (schema.nullable && !schema["x-released-not-null"]) {
    const words = schema.enum?.filter((value) => value !== null);
    return `${renderType({ ...schema, nullable: false, ...(words && { enum: words }) }, indent)} | null`;
  }
  if (schema.$ref) return typeName(resolveRef(schema)["x-nullable-of"] ?? schema.$ref.split("/").at(-1));
  if (schema["x-go-type"] === "interface{}") return "Record<string, unknown> | null"; // the released type of a free-form value
  const values = schema.enum ?? schema["x-extensible-enum"];
  if (values) return values.map((value) => JSON.stringify(value)).join(" | ");
  if (schema.allOf) return schema.allOf.map((part) => renderType(part, indent)).join(" & ");
  const either = schema.oneOf ?? schema.anyOf;
  if (either) return either.map((part) => renderType(part, indent)).join(" | ");
  if (schema.type === "array") return `Array<${renderType(schema.items, indent)}>`;
  if (schema.type === "integer" || schema.type === "number") return "number";
  if (schema.type === "boolean" || schema.type === "string") return schema.type;
  if (schema.properties) return renderObjectType(schema, indent);
  if (typeof schema.additionalProperties === "object") return `Record<string, ${renderType(schema.additionalProperties, indent)}>`;
  return "Record<string, unknown>";
}

function renderObjectType(schema, indent) {
  const inner = `${indent}  `;
  const fields = Object.entries(schema.properties).map(([name, field]) => {
    const optional = schema.required?.includes(name) ? "" : "?";
    return `${renderComment(field.description, inner)}${inner}${propertyKey(name)}${optional}: ${renderType(field, inner)};\n`;
  });
  return `{\n${fields.join("")}${indent}}`;
}

function renderParameters(operation, location) {
  const fields = (operation.parameters ?? [])
    .map(resolveRef)
    .filter((parameter) => parameter.in === location)
    .map(
      ({ name, required, description, schema }) =>
        `${renderComment(description, "      ")}      ${propertyKey(name)}${required ? "" : "?"}: ${renderType(schema)};\n`,
    );
  return fields.length ? `{\n${fields.join("")}    }` : "Nothing";
}

const jsonContent = (node) => resolveRef(node)?.content?.["application/json"]?.schema;

function renderOperation(method, path, operation) {
  const yes = Object.entries(operation.responses)
    .filter(([status]) => status.startsWith("2"))
    .map(([, response]) => renderType(jsonContent(response)));
  const body = jsonContent(operation.requestBody);
  return (
    renderComment([operation.summary, operation.description].filter(Boolean).join("\n\n"), "  ") +
    `  ${JSON.stringify(`${method.toUpperCase()} ${path}`)}: {\n` +
    `    path: ${renderParameters(operation, "path")};\n` +
    `    query: ${renderParameters(operation, "query")};\n` +
    `    body: ${body ? renderType(body, "    ") : "undefined"};\n` +
    `    answer: ${[...new Set(yes)].join(" | ") || "undefined"};\n  };\n`
  );
}

// Each reference says whether it can be null, so the named types exclude null and need no nullable copies.
const namedSchemas = Object.entries(document.components.schemas).filter(([, schema]) => !schema["x-nullable-of"]);
const schemas = namedSchemas.map(([name, schema]) => {
  const type = renderType({ ...schema, nullable: false });
  const head = renderComment(schema.description, "");
  return type.startsWith("{") ? `${head}export interface ${typeName(name)} ${type}\n` : `${head}export type ${typeName(name)} = ${type};\n`;
});
const methods = ["get", "put", "post", "patch", "delete"];
const calls = Object.entries(document.paths).flatMap(([path, item]) =>
  methods.filter((method) => item[method]).map((method) => renderOperation(method, path, item[method])),
);

const takesIdempotencyKey = (operation) =>
  (operation.parameters ?? []).some((parameter) => resolveRef(parameter).name === "Idempotency-Key");
const keyless = Object.entries(document.paths).flatMap(([path, item]) =>
  methods
    .filter((method) => method !== "get" && item[method] && !takesIdempotencyKey(item[method]))
    .map((method) => `${method.toUpperCase()} ${path}`),
);

const findLimit = (operation) => operation?.parameters?.map(resolveRef).find(({ name }) => name === "limit")?.schema.maximum;
const largestPages = Object.fromEntries(Object.entries(document.paths).map(([path, item]) => [`GET ${path}`, findLimit(item.get)]));

const text = `// Generated by generate.mjs from openapi.yaml. Do not edit.

/** No parameters. */
export type Nothing = Record<never, never>;

${schemas.join("\n")}
/** All API operations, by method and path. */
export interface Calls {
${calls.join("\n")}}

/** Write operations that take no Idempotency-Key. */
export const keyless: ReadonlySet<string> = new Set(${JSON.stringify(keyless, null, 2)});

/** The largest limit of each list that takes one. */
export const largestPages: Readonly<Record<string, number>> = ${JSON.stringify(largestPages, null, 2)};
`;

writeFileSync(new URL("schema.ts", clientDir), text);
