// Why the best node ranks above the second: the score terms in which they differ.

import { h } from "./dom.js";
import { table } from "./parts.js";

/** @typedef {{name: string, terms: {name: string, value: string}[]}} ScoredNode */

/** @param {{decidedBy?: {term: string, text: string}, nodes?: ScoredNode[]}} scores */
export function scoring({ decidedBy, nodes: [first, second] = [] } = {}) {
  if (!decidedBy || !first || !second) return false;
  const rows = (first.terms.length < second.terms.length ? second : first).terms.flatMap(({ name }) => {
    // A node omits nodePool if it is 0.
    const [value, other] = [first, second].map(
      (node) => node.terms.find((term) => term.name === name)?.value ?? "0");
    const label = name === decidedBy.term ? h("b", {}, `${name} (decides)`) : name;
    return value === other ? [] : [{ key: name, cells: [label, value, other] }];
  });
  return h("section", {}, h("h2", {}, "Node scoring"),
    h("p", {}, `${first.name} ranks above ${second.name}: ${decidedBy.text}.`),
    rows.length > 0 &&
      table("Score terms", ["Term (lower wins)", `#${first.name}`, `#${second.name}`], rows));
}
