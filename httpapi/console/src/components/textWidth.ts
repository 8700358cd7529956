// Fits names into SVG text, which does not wrap.

/** Returns the full name if it fits, or else the first name. */
export function fitName(name: string, size: number, maxWidth: number): string {
  return measureTextWidth(name, size) <= maxWidth ? name : truncateToWidth(name.split(" ")[0] ?? "", size, maxWidth);
}

/** Truncates text to fit a width. */
export function truncateToWidth(text: string, size: number, maxWidth: number, weight = 600): string {
  let short = text;
  while (short.length > 1 && measureTextWidth(short, size, weight) > maxWidth) short = `${short.slice(0, -2)}…`;
  return short;
}

const canvasContext = document.createElement("canvas").getContext("2d");

/** Measures the width of text. `size` is the font size in pixels. */
export function measureTextWidth(text: string, size: number, weight = 600): number {
  if (!canvasContext) return text.length * size * 0.6;
  canvasContext.font = `${weight} ${size}px ${getComputedStyle(document.body).fontFamily}`;
  return canvasContext.measureText(text).width;
}
