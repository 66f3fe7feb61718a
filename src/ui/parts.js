// Pieces that several views are made of.

import { h } from "./dom.js";
import { amount, moment, since } from "./words.js";

export const link = (address, ...children) => h("a", { href: `#${address}` }, children);

export const nodeLink = (name) => link(`cards?node=${encodeURIComponent(name)}`, name);

export const podLink = ({ namespace, name }) =>
  link(`pod/${namespace}/${name}`, h("span", { class: "quiet" }, `${namespace}/`), name);

async function copy(event) {
  const button = event.currentTarget;
  const text = button.previousElementSibling;
  try {
    await navigator.clipboard.writeText(text.textContent);
    button.firstChild.data = "Copied";
  } catch {
    getSelection().selectAllChildren(text); // by hand then
    button.firstChild.data = "Selected";
  }
  setTimeout(() => (button.firstChild.data = "Copy"), 2000);
}

// Editing is the terminal's: this is what to type there.
export const command = (text) =>
  h("div", { class: "command" },
    h("code", { tabindex: 0, role: "textbox", "aria-readonly": "true", "aria-label": "command" }, text),
    h("button", { type: "button", onclick: copy, "aria-label": `Copy: ${text}` }, "Copy"));

export const notice = (title, ...text) =>
  h("section", { class: "notice" }, h("h2", {}, title), h("p", {}, text));

const EXCUSES = {
  403: "Permission denied",
  404: "Not found",
  503: "Cluster state unavailable",
};

const excuse = (error) =>
  notice(EXCUSES[error.status] ?? (error.status ? "Request failed" : "Cannot reach shikirid"),
    error.status ? error.message : "Retrying every few seconds.");

// show() gets what all the entries hold, once that is there.
export function known(entries, show) {
  const failed = entries.find((entry) => entry.error && entry.data === undefined);
  if (failed) return excuse(failed.error);
  if (entries.some((entry) => entry.data === undefined))
    return h("div", { class: "loading", "aria-busy": "true" }, h("span", { class: "unseen" }, "Loading"));
  return show(...entries.map((entry) => entry.data));
}

export const table = (caption, heads, rows, props = {}) =>
  h("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": caption, ...props },
    h("table", {},
      h("thead", {}, h("tr", {}, heads.map((head) =>
        h("th", { scope: "col", class: head.startsWith("#") ? "number" : null }, head.replace("#", ""))))),
      h("tbody", {}, rows.map(({ key, cells }) =>
        h("tr", { key }, cells.map((cell, i) =>
          h("td", { class: heads[i].startsWith("#") ? "number" : null }, cell)))))));

// For how long, and since when.
export const age = (time) => h("time", { datetime: time, title: moment(time) }, since(time));

// The first ones, and how many there are beyond.
export const firstOf = (items, most, show) => [
  items.slice(0, most).map((item, i) => [i > 0 && ", ", show(item)]),
  items.length > most && ` and ${amount(items.length - most)} more`,
];

// Why other pods come first, and what is reserved for this one.
export const queueNotes = ({ headline, queueMessage, reservedNodes }) => [
  queueMessage !== "" && queueMessage !== headline && h("p", { class: "quiet" }, queueMessage),
  reservedNodes.length > 0 && h("p", { class: "quiet" }, "Reserved: ", firstOf(reservedNodes, 4, nodeLink)),
];

// A choice that stands in the address, of a table whose rows are texts or begin with one.
export const choice = (label, value, table, onchange) =>
  h("label", {}, h("span", {}, label),
    h("select", { onchange: (event) => onchange(event.target.value) },
      Object.entries(table).map(([name, row]) =>
        h("option", { value: name, selected: name === value }, [row].flat()[0]))));
