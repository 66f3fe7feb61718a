// The bill and the waste report share their warnings, and the way in which they show a cost.

import { h } from "./dom.js";
import { amount, moment } from "./words.js";

/**
 * @typedef {{ledgerBegan?: string, gaps: {from: string, to: string}[], unpricedModels: string[],
 *   unpricedGpuHours?: string, unrecorded?: string[], examplePrices: boolean}} Report
 * @typedef {{title: string, text: string, command?: string}} Warning
 */

const SET_PRICES = "in the policy (chart value policy.units.pricesPerHour).";

/** @param {Report} report */
const lacksPrices = ({ unpricedModels, unpricedGpuHours }) =>
  unpricedModels.length > 0 || Number(unpricedGpuHours) > 0;

/** Where prices are missing, 0 is not a cost. @param {Report} report @param {string | number} cost */
export const hasCost = (report, cost) => Number(cost) > 0 || !lacksPrices(report);

/** @param {Report} report @param {string} verb is the command that prints the report. */
function warningsOf(report, verb) {
  const { ledgerBegan, gaps, unpricedModels, unpricedGpuHours, unrecorded = [] } = report;
  const hours = unpricedGpuHours ? amount(unpricedGpuHours) : "some";
  /** @type {Warning[]} */
  const found = [];
  if (ledgerBegan) {
    found.push({ title: "Incomplete period:",
      text: `the ledger began on ${moment(ledgerBegan)}, and has no earlier usage.` });
  }
  if (gaps.length > 0) {
    found.push({ title: "Not recorded:", command: `shikirictl ${verb} --from TIME --to TIME`,
      text: `${gaps.map(({ from, to }) => `${moment(from)} to ${moment(to)}`).join("; ")}. The bill may ` +
        "be too low or too high: deleted pods may lack hours, pods on nodes that were down are billed, " +
        "and tenants and prices may be wrong. To leave that time out, use " });
  }
  if (lacksPrices(report)) {
    found.push({ title: "No price:", text: `the cost omits ${hours} GPU hours of ` +
      `${unpricedModels.join(", ") || "an unknown model"}. Prices are set ${SET_PRICES}` });
  }
  if (unrecorded.length > 0) {
    found.push({ title: "Older records of this period lack:", text: `${unrecorded.join(", ")}.` });
  }
  return found;
}

/** @param {Report} report @param {string} verb */
export const warnings = (report, verb) => warningsOf(report, verb).map(({ title, text, command }) =>
  h("p", {}, h("strong", {}, title), ` ${text}`, command && [h("code", {}, command), "."]));

/** A downloaded file has the same warnings as its page. @param {Report} report @param {string} verb */
export const warningsAsText = (report, verb) => warningsOf(report, verb)
  .map(({ title, text, command }) => `${title} ${text}${command ? `${command}.` : ""}`).join(" ");

/** @param {Report} report */
export const examplePricesNote = ({ examplePrices }) =>
  examplePrices && h("p", {}, h("strong", {}, "Example prices:"),
    ` the cost includes hours at the built-in example prices. Your own apply once they are ${SET_PRICES}`);
