// Waste: this month's GPU hours that did no work, and what to do about them.

import { simulationNote } from "./activity.js";
import { h } from "./dom.js";
import { command, figure, known, table } from "./parts.js";
import { use } from "./store.js";
import { amount, code, model, moment, precise } from "./words.js";

export const title = "Waste";

/** @typedef {Record<string, string>} Item */

const MAX_ROWS = 100;
/** @type {Record<string, string>} */
const KINDS = { idle: "Idle", oversized: "Oversized", fragmented: "Fragmented", pending: "Pending",
  reserved: "Reserved" };

/** @param {string | number} text */
const number = (text) => (Number(text) < 1 ? precise : amount)(Number(text));

/** The kinds overlap, so there is no sum of all. @param {Item[]} totals @param {boolean} measured */
const figures = (totals, measured) =>
  h("div", { class: "figures" }, Object.entries(KINDS).map(([kind, label]) => {
    if (!measured && ["idle", "oversized"].includes(kind)) return figure(label, "–", "not measured");
    /** @param {string} field */
    const sum = (field) =>
      totals.filter((item) => item.kind === kind).reduce((all, item) => all + Number(item[field]), 0);
    return figure(label, [number(sum("gpuEquivalentHours")), h("small", {}, " GPU hours")],
      `at a cost of ${number(sum("cost"))}`);
  }));

/** @param {Item[]} totals */
function byTenant(totals) {
  const found = new Map(totals.map((item) => [`${item.kind} ${item.tenant}`, item]));
  const rows = [...new Set(totals.map((item) => item.tenant))].map((tenant) => ({
    key: tenant,
    cells: [tenant || "no tenant", ...Object.keys(KINDS).map((kind) => {
      const item = found.get(`${kind} ${tenant}`);
      return item ? number(item.gpuEquivalentHours) : "–";
    })],
  }));
  return table("Waste by tenant", ["Tenant", ...Object.values(KINDS).map((kind) => `#${kind}`)], rows);
}

/** @param {Item} item */
function subject(item) {
  if (item.kind === "fragmented") return `free ${model(item.model)} ${item.profile}`;
  if (item.kind === "reserved") return `${item.namespace}: free ${model(item.model)}`;
  return `${item.namespace}: ${item.kind === "pending" ? code(item.subject) : item.subject}`;
}

/** @param {{from: string, measured: boolean, items: Item[], totals: Item[]}} report */
const show = ({ from, measured, items, totals }) => [
  h("p", { class: "quiet" }, `Since ${moment(from)}. `, measured
    ? "Fragmented, Pending and reserved hours can describe the same free GPUs."
    : "No GPU activity was measured. Finding idle and oversized workloads needs dcgm-exporter."),
  items.length === 0 ? h("p", {}, "No waste was recorded.") : [
    figures(totals, measured),
    h("section", {}, h("h2", {}, "GPU hours by tenant"), byTenant(totals)),
    h("section", {}, h("h2", {}, "Largest items"),
      table("Waste items", ["Kind", "Tenant", "Subject", "#GPU hours", "#Cost", "Action"],
        items.slice(0, MAX_ROWS).map((item, i) => ({ key: String(i), cells: [KINDS[item.kind],
          item.tenant || "–", subject(item), number(item.gpuEquivalentHours), number(item.cost),
          item.action] })))),
  ],
  command("shikirictl waste"),
];

export const view = () => [h("h1", {}, title), simulationNote("?limit=100"), known([use("/waste")], show)];
