// History: what was used, and what pods waited for, from the ledger's own accounts.

import { h } from "./dom.js";
import { compare } from "./fleet.js";
import { choice, known, table } from "./parts.js";
import { use } from "./store.js";
import { amount, code, moment } from "./words.js";

export const title = "History";

const HOUR = 3600000;
const PERIODS = {
  __proto__: null,
  day: ["the last day", HOUR, 24],
  week: ["the last week", 12 * HOUR, 14],
  month: ["the last month", 24 * HOUR, 30],
};
const KEYS = {
  __proto__: null,
  tenant: "tenant",
  subtenant: "subtenant",
  namespace: "namespace",
  model: "model",
  profile: "size",
  class: "quota class",
};
const FRESH_MS = 300000;

// The last part isn't over: it is asked for anew every five minutes.
function partsOf([, step, n]) {
  const now = Math.ceil(Date.now() / FRESH_MS) * FRESH_MS;
  const end = Math.ceil(now / step) * step;
  return Array.from({ length: n }, (_, i) => {
    const from = end - (n - i) * step;
    const to = Math.min(from + step, now);
    return { from, to, hours: (to - from) / HOUR };
  });
}

const stamp = (ms) => new Date(ms).toISOString().replace(".000", "");

// By key: the sums, and what each part has of them.
function accounts(by, parts, answers) {
  const rows = new Map();
  answers.forEach((answer, i) => {
    for (const item of answer.items) {
      const key = by === "subtenant" ? [item.tenant, item[by]].filter(Boolean).join("/") : item[by];
      const row = rows.get(key) ?? { name: key, hours: 0, used: parts.map(() => 0),
        waited: parts.map(() => 0), cost: 0, heldBy: new Map() };
      rows.set(key, row);
      row.hours += Number(item.gpuEquivalentHours);
      row.used[i] = Number(item.gpuEquivalentHours) / parts[i].hours; // GPUs, on average
      row.waited[i] = Number(item.waitedHours);
      row.cost += Number(item.cost);
      for (const [name, hours] of Object.entries(item.heldBy))
        row.heldBy.set(name, (row.heldBy.get(name) ?? 0) + Number(hours));
    }
  });
  return [...rows.values()].sort((a, b) => b.hours - a.hours || compare(a.name, b.name));
}

const total = (values) => values.reduce((sum, value) => sum + value, 0);

const PICTURE = { width: 240, height: 36 };

function picture(values, most, kind, text) {
  const step = PICTURE.width / values.length;
  const path = values.map((value, i) => {
    const height = Math.max(1, (PICTURE.height * value) / (most || 1));
    return value > 0 ? `M${i * step} ${PICTURE.height}v${-height}h${step - 1.5}v${height}z` : "";
  }).join("");
  return h("svg", { class: `history ${kind}`, role: "img", "aria-label": text, ...PICTURE,
    viewBox: `0 0 ${PICTURE.width} ${PICTURE.height}` },
  h("path", { class: "ground", d: `M0 ${PICTURE.height - 0.5}h${PICTURE.width}` }), h("path", { d: path }));
}

function reasons(heldBy) {
  const all = [...heldBy].sort(([, a], [, b]) => b - a).slice(0, 3);
  return all.map(([name, hours]) => `${code(name)} (${amount(hours)} h)`).join(", ") || "–";
}

function show(by, parts, answers) {
  const rows = accounts(by, parts, answers);
  const most = Math.max(...rows.flatMap((row) => row.used));
  const longest = Math.max(...rows.flatMap((row) => row.waited));
  if (rows.length === 0) return h("p", {}, "No GPU usage in this period.");
  return [
    table("Usage and wait time",
      [KEYS[by], "In use", "#GPU hours", "#Cost", "Pending", "#Hours waited", "Reasons"],
      rows.map((row) => ({ key: row.name, cells: [row.name || "–",
        picture(row.used, most, "used", `${row.name}: up to ${amount(Math.max(...row.used))} GPUs`),
        amount(row.hours), amount(row.cost),
        picture(row.waited, longest, "waited", `${row.name}: ${amount(total(row.waited))} hours waited`),
        amount(total(row.waited)), reasons(row.heldBy)] }))),
    h("p", { class: "quiet" }, `From ${moment(parts[0].from)} to now. Bars in a column share one scale: ` +
      `the tallest is an average of ${amount(most)} GPUs. A pod's wait time is counted when it ` +
      "is bound."),
  ];
}

export function view({ params, turn }) {
  const period = PERIODS[params.of] ?? PERIODS.day;
  const by = KEYS[params.by] ? params.by : "tenant";
  const parts = partsOf(period);
  const entries = parts.map(({ from, to }) => use(`/usage?from=${stamp(from)}&to=${stamp(to)}&by=${by}`));
  return [
    h("div", { class: "head" }, h("h1", {}, "History"), h("div", { class: "tools" },
      choice("of", params.of ?? "day", PERIODS,
        (of) => turn({ of: of === "day" ? "" : of })),
      choice("by", by, KEYS, (key) => turn({ by: key === "tenant" ? "" : key })))),
    known(entries, (...answers) => show(by, parts, answers)),
  ];
}
