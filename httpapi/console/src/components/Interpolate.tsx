import type { ComponentChildren } from "preact";

/** Renders a text whose {placeholders} are replaced with elements. */
export function Interpolate({ text, values }: { text: string; values: Record<string, ComponentChildren> }) {
  return <>{text.split(/\{(\w+)\}/).map((piece, index) => (index % 2 ? values[piece] : piece))}</>;
}
