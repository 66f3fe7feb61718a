// A table whose order and page are in the URL: ?sort=-gpus&page=2.

import { h } from "./dom.js";
import { compare } from "./fleet.js";
import { table } from "./parts.js";
import { amount } from "./words.js";

/**
 * @typedef {{params: Record<string, string>, turn: (changes: Record<string, string>) => void}} Context
 */
/**
 * A head that starts with # is that of numbers. A column with an id sorts by its key, and null comes last.
 * @template T
 * @typedef {{head: string, id?: string, key?: (item: T) => string | number | null,
 *   cell?: (item: T) => unknown}} Column
 */

const PAGE = 100;

/**
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} items
 * @param {(item: T) => string} idOf
 */
export const rowsOf = (columns, items, idOf) =>
  items.map((item) => ({ key: idOf(item), cells: columns.map(({ cell, key }) => (cell ?? key)?.(item)) }));

/**
 * @template T
 * @param {T[]} items
 * @param {Column<T>["key"]} key
 * @param {number} sign
 */
const sorted = (items, key, sign) =>
  items.map((item) => ({ item, value: key?.(item) ?? null }))
    .sort((a, b) => Number(a.value === null) - Number(b.value === null) || sign * compare(a.value, b.value))
    .map(({ item }) => item);

/** @param {number} page from 0 @param {number} n @param {Context["turn"]} turn */
function pager(page, n, turn) {
  /** @param {number} to @param {string} text */
  const step = (to, text) =>
    h("button", { type: "button", disabled: to < 0 || to * PAGE >= n, onclick: () => {
      turn({ page: to > 0 ? String(to + 1) : "" });
      scrollTo(0, 0);
    } }, text);
  return n > PAGE && h("div", { class: "tools pager" },
    h("span", { class: "quiet" },
      `${amount(page * PAGE + 1)}–${amount(Math.min(n, (page + 1) * PAGE))} of ${amount(n)}`),
    step(page - 1, "Previous"), step(page + 1, "Next"));
}

/**
 * Items with equal keys keep their order.
 * @template T
 * @param {{caption: string, columns: Column<T>[], idOf: (item: T) => string, sort: string, none?: string,
 *   foot?: unknown[]}} spec sort is the default order, and none replaces an empty table
 * @param {T[]} items
 * @param {Context} context
 */
export function grid({ caption, columns, idOf, sort, none, foot }, items, { params, turn }) {
  if (items.length === 0 && none) return h("p", {}, none);
  /** @param {string} text */
  const columnOf = (text) => columns.find(({ id }) => id === text.replace(/^-/, ""));
  const order = columnOf(params.sort ?? "") ? params.sort : sort;
  const chosen = columnOf(order);
  const isDown = order.startsWith("-");
  const last = Math.ceil(items.length / PAGE);
  const page = Math.max(0, Math.min(parseInt(params.page) || 1, last) - 1);
  /** @param {string} text @param {number} i */
  const dress = (text, i) => {
    const { id, head } = columns[i];
    const isChosen = columns[i] === chosen;
    const next = `${(isChosen ? !isDown : head.startsWith("#")) ? "-" : ""}${id}`;
    return [{ "aria-sort": isChosen && (isDown ? "descending" : "ascending") },
      id ? h("button", { type: "button", class: "plain",
        onclick: () => turn({ sort: next === sort ? "" : next, page: "" }) }, text) : text];
  };
  const shown = sorted(items, chosen?.key, isDown ? -1 : 1).slice(page * PAGE, (page + 1) * PAGE);
  return [
    h("div", { key: caption, class: "grid" },
      table(caption, columns.map(({ head }) => head), rowsOf(columns, shown, idOf), { dress, foot })),
    pager(page, items.length, turn),
  ];
}
