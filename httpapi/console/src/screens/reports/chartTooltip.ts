import type uPlot from "uplot";

/** A uPlot plugin that shows a tooltip for the point under the cursor. The first line is its heading. */
export function chartTooltip(linesAt: (index: number) => string[]): uPlot.Plugin {
  const tooltip = Object.assign(document.createElement("div"), { className: "chart-tooltip", hidden: true });
  const setCursor = (plot: uPlot) => {
    const index = plot.cursor.idx;
    tooltip.hidden = typeof index !== "number";
    if (typeof index !== "number") return;
    tooltip.replaceChildren(...linesAt(index).map((textContent) => Object.assign(document.createElement("div"), { textContent })));
    const x = plot.valToPos(index, "x");
    const fitsRight = x + 12 + tooltip.offsetWidth < plot.over.clientWidth;
    tooltip.style.left = `${fitsRight ? x + 12 : Math.max(0, x - 12 - tooltip.offsetWidth)}px`;
  };
  return { hooks: { init: (plot) => plot.over.append(tooltip), setCursor } };
}
