// A pool of a node to scale: a slice is as wide as its compute and as high as its memory, a share is
// a dot, as there is no wall around it.

import { h } from "./dom.js";
import { groupBy } from "./fleet.js";

const CARD = { width: 36, height: 32 };
const PARTITIONED = { width: 72, height: 48 }; // larger, so that its smallest slices can be seen
const WIDTH = 8 * (CARD.width + 3) - 3;
const DOT = 15;
const TAG_FROM = { width: 28, height: 20 };
const MOST_CELLS = 200; // of more none could be made out

const tenths = (length) => (length < 1 ? length : Math.round(length * 10) / 10);

function measure(pool, n) {
  if (n > MOST_CELLS) return { width: WIDTH / n, height: DOT, gap: 0, round: 0 };
  if (pool.sharing !== "none") return { width: DOT, height: DOT, gap: 4.6, round: DOT / 2 };
  const card = pool.size.compute < 1 ? PARTITIONED : CARD;
  const width = Math.max(4, tenths(card.width * pool.size.compute));
  const height = Math.max(4, tenths(card.height * pool.size.memory));
  return { width, height, gap: width < 12 ? 2 : 3, round: 2 };
}

function rectangle(x, y, { width, height, round }) {
  const corner = (dx, dy) => `a${round} ${round} 0 0 1 ${dx * round} ${dy * round}`;
  return `M${x + round} ${y}h${width - 2 * round}${corner(1, 1)}v${height - 2 * round}${corner(-1, 1)}` +
    `h${2 * round - width}${corner(-1, -1)}v${2 * round - height}${corner(1, -1)}z`;
}

// Where cells number from..from+n stand, as one path.
function outline(from, n, cell, columns) {
  let path = "";
  for (let i = from; i < from + n; i++)
    path += rectangle(tenths((i % columns) * (cell.width + cell.gap)),
      tenths(Math.floor(i / columns) * (cell.height + cell.gap)), cell);
  return path;
}

function runs(pool, colours, chosen) {
  const held = pool.holders.map(({ alloc, n }) => {
    const colour = colours.get(alloc.tenant);
    const look = `shade${colour?.shade}${chosen && chosen !== alloc.tenant ? " faint" : ""}`;
    return { n, class: `held ${look}`, look, hue: colour?.hue, tag: colour?.tag, uid: alloc.uid,
      isBorrowed: alloc.quotaClass === "borrowed" };
  });
  return [
    ...held,
    { n: pool.hidden, class: "hidden", note: "used by other tenants" },
    { n: pool.placed ?? 0, class: "placed", note: "would be allocated" },
    { n: pool.open - (pool.placed ?? 0), class: "free", note: "free" },
    { n: pool.closed + pool.out, class: "out", note: "unavailable" },
  ].filter((run) => run.n > 0);
}

const unitsOf = (holders) => holders.reduce((sum, { n }) => sum + n, 0);

// Whose the cells are, in the order in which they are drawn.
export function tenantsOf(pool) {
  const parts = [...groupBy(pool.holders, ({ alloc }) => alloc.tenant)].map(([tenant, holders]) => {
    const n = unitsOf(holders);
    const borrowed = unitsOf(holders.filter(({ alloc }) => alloc.quotaClass === "borrowed"));
    return `${n} ${tenant}${borrowed === 0 ? "" : ` (${borrowed < n ? `${borrowed} ` : ""}borrowed)`}`;
  });
  return pool.hidden > 0 ? [...parts, `${pool.hidden} others`] : parts;
}

// In words, for who doesn't see it.
function describe(pool) {
  const parts = tenantsOf(pool);
  if (pool.open > 0) parts.push(`${pool.open} free`);
  if (pool.closed + pool.out > 0) parts.push(`${pool.closed + pool.out} unavailable`);
  return `${pool.capacity} × ${pool.name}: ${parts.join(", ")}`;
}

// A bar at the foot of each cell, filled to the pod's activity.
function meter(activity, from, n, cell, columns) {
  const inset = Math.min(3, cell.width / 8);
  const height = Math.min(4, cell.height / 4);
  const bars = (part) => Array.from({ length: n }, (_, k) => {
    const x = ((from + k) % columns) * (cell.width + cell.gap) + inset;
    const y = Math.floor((from + k) / columns) * (cell.height + cell.gap) + cell.height - inset;
    return `M${x} ${y}v${-height}h${part * (cell.width - 2 * inset)}v${height}z`;
  }).join("");
  return [h("path", { class: "meter-track", d: bars(1) }),
    h("path", { class: "meter-level", d: bars(activity) })];
}

const tags = (run, cell, columns) =>
  Array.from({ length: run.n }, (_, k) => {
    const left = tenths(((run.from + k) % columns) * (cell.width + cell.gap));
    const y = tenths(Math.floor((run.from + k) / columns) * (cell.height + cell.gap) + cell.height / 2 + 3);
    const style = { "--hue": run.hue };
    return [
      run.isBorrowed && // keeps the stripes off the tag
        h("rect", { class: `plate ${run.look}`, style, x: left, y: y - 10, width: cell.width, height: 13 }),
      h("text", { class: `tag ${run.look}`, style, x: tenths(left + cell.width / 2), y }, run.tag),
    ];
  });

// chosen: a tenant that is to stand out.
export function drawPool(pool, colours, samples, chosen) {
  let n = 0;
  const all = runs(pool, colours, chosen).map((run) => ({ ...run, from: (n += run.n) - run.n }));
  const cell = measure(pool, n);
  const columns = Math.max(1, Math.floor((WIDTH + cell.gap) / (cell.width + cell.gap) + 0.001));
  const height = Math.max(0, Math.ceil(n / columns) * (cell.height + cell.gap) - cell.gap);
  const pathOf = (run) => outline(run.from, run.n, cell, columns);
  const hasTags = cell.width >= TAG_FROM.width && cell.height >= TAG_FROM.height;
  return h("svg", { class: "cells", role: "img", "aria-label": describe(pool), width: WIDTH, height,
    viewBox: `0 0 ${WIDTH} ${height}` },
  h("g", {}, all.map((run) =>
    h("path", { class: run.class, d: pathOf(run), style: { "--hue": run.hue }, "data-uid": run.uid,
      "data-note": run.note && `${run.n} × ${pool.name} ${run.note}` }))),
  h("g", { class: "marks" },
    h("path", { class: "stripes", d: all.filter((run) => run.isBorrowed).map(pathOf).join("") }),
    hasTags && all.filter((run) => run.tag).map((run) => tags(run, cell, columns))),
  h("g", { class: "marks" }, all.map((run) => {
    const activity = samples?.get(run.uid)?.activity ?? null;
    return activity !== null && h("g", { class: run.look, style: { "--hue": run.hue } },
      meter(activity, run.from, run.n, cell, columns));
  })));
}
