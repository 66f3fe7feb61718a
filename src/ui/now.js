// Now: what is free, who waits and why, and what needs somebody.

import { h } from "./dom.js";
import { compare, fleet, groupBy } from "./fleet.js";
import { question } from "./question.js";
import { command, firstOf, known, nodeLink, podLink, queueNotes, table } from "./parts.js";
import { use } from "./store.js";
import { amount, code, count, model, since } from "./words.js";

export const title = "Overview";

// --- what is free ---------------------------------------------------------------------------------

// One row for each model and size.
export function sizes(nodes) {
  const pools = nodes.flatMap((node) => node.pools.map((pool) => ({ node, pool })));
  const kinds = groupBy(pools, ({ node, pool }) => `${node.product}|${pool.resource}|${pool.name}`);
  return [...kinds].map(([key, all]) => ({
    key,
    product: all[0].node.product,
    resource: all[0].pool.resource,
    size: all[0].pool.name,
    compute: all[0].pool.size.compute,
    all: sum(all, "capacity"),
    open: sum(all, "open"),
    names: new Set(all.map(({ node }) => node.name)),
    most: all.reduce((best, next) => (next.pool.open > best.pool.open ? next : best)),
  })).sort((a, b) => compare(a.product, b.product) || b.compute - a.compute || compare(a.key, b.key));
}

const sum = (all, what) => all.reduce((total, { pool }) => total + pool[what], 0);

const freeTable = (rows) =>
  table("Free GPUs", ["Model", "Size", "#Free", "#Total", "#Most on one node"], rows.map((row) => ({
    key: row.key,
    cells: [model(row.product), row.size, h("b", {}, amount(row.open)), amount(row.all),
      row.open > 0 ? [`${amount(row.most.pool.open)} `, nodeLink(row.most.node.name)] : "–"],
  })));

// --- what needs somebody --------------------------------------------------------------------------

const failedChecks = (health) =>
  [...health.matchAll(/^\[-\](.*)$/gm)].map(([, text]) => ({ key: text, text }));

const nodeTroubles = (nodes) =>
  [...groupBy(nodes.flatMap((node) => node.troubles.map((trouble) => ({ node, trouble }))),
    ({ trouble }) => trouble.text ?? code(trouble.code))]
    .map(([text, all]) => ({ key: text, text, nodes: all.map(({ node }) => node.name) }));

function troubles({ health, nodes, waiting, decisions, unread }) {
  const isUnasked = waiting.items.length > 0 && decisions.items.length === 0;
  return [
    ...failedChecks(health),
    isUnasked && { key: "unasked", text: "Pods are Pending, but no scheduler has called shikirid" },
    unread.items.length > 0 && { key: "unread",
      text: `${count(unread.items.length, "object")} of the cluster can't be read` },
    ...nodeTroubles(nodes),
  ].filter(Boolean);
}

/**
 * @param {Record<string, any>} found the response to GET /warnings
 * @returns {{key: string, text: string}[]}
 */
const warningsOf = (found) =>
  [...new Set([
    found.applyConflict && `The --apply files were not applied: ${found.applyConflict}`,
    found.resourcesError && `Changes of custom resources are not applied: ${found.resourcesError}`,
    ...(found.unreadableResources ?? []).map((text) => `Cannot read ${text}`),
    ...(found.rejectedResources ?? []).map((text) => `Not in effect: ${text}`),
    ...found.guaranteesUnmet, ...found.ineffectiveLimits, ...found.guaranteesAtRisk, ...found.documents,
    found.waitingLenders.length > 0 && "Without --reclaim evict, a tenant may wait for days to get back " +
      `what it lends: ${found.waitingLenders.join(", ")}`,
  ])].filter(Boolean).map((text) => ({ key: text, text }));

const MOST_NAMED = 4;

const troubleList = (all) =>
  h("ul", { class: "troubles" }, all.map(({ key, text, nodes = [] }) =>
    h("li", { key },
      firstOf(nodes, MOST_NAMED, nodeLink),
      nodes.length > 0 && ": ", text)));

// --- who waits ------------------------------------------------------------------------------------

const MOST_SHOWN = 100;

const more = (n) => n > MOST_SHOWN && h("p", { class: "quiet" }, `and ${amount(n - MOST_SHOWN)} more`);

const waits = (pod) =>
  h("div", { key: `${pod.namespace}/${pod.name}`, class: "who" },
    h("span", {}, pod.position !== null && `${amount(pod.position)}. `, podLink(pod)),
    h("span", { class: "quiet" }, pod.since ? `for ${since(pod.since)}` : ""));

const byPosition = (a, b) => compare(a.position ?? Infinity, b.position ?? Infinity);

// In queue order. Pods of one tenant that wait for the same reason are listed with the first of them.
function queue(items) {
  const groups = [...groupBy([...items].sort(byPosition),
    (pod) => `${pod.tenant} ${pod.headline} ${pod.queueMessage}`)];
  return [h("ol", { class: "queue" },
    groups.slice(0, MOST_SHOWN)
      .map(([key, [first, ...others]]) =>
        h("li", { key }, waits(first), h("p", {}, first.headline), queueNotes(first),
          others.length > 0 && h("details", {}, h("summary", {}, `and ${count(others.length, "more pod")}`),
            others.slice(0, MOST_SHOWN).map(waits), more(others.length))))), more(groups.length)];
}

const noGpus = () =>
  section("No GPUs yet",
    h("p", {}, "No node advertises GPUs. They appear here when a device plugin or DRA driver " +
      "runs on a node."),
    h("p", {}, h("code", {}, "shikirictl doctor"), " checks the installation."));

const section = (name, ...content) => h("section", { key: name }, h("h2", {}, name), content);

const figure = (value, of, text) =>
  h("div", { class: "figure" }, h("b", {}, value), of && h("span", {}, ` of ${of}`), h("p", {}, text));

const podNames = (pods) => firstOf(pods, 3, String);

const layoutChange = (change) =>
  h("li", { key: `${change.node} ${change.state}` },
    `${change.node}: ${change.from || "no layout"} to ${change.to} (${change.state}), `,
    "for ", podNames(change.pods), ". ",
    change.message && `Cause: ${change.message}. `,
    change.blockedBy.length > 0
      ? ["Blocked by ", podNames(change.blockedBy), "."]
      : change.command && command(change.command));

function show(context, facts) {
  const { nodes, waiting } = facts;
  const broken = troubles(facts);
  const cards = nodes.reduce((total, node) => total + node.cards, 0);
  const open = nodes.reduce((total, node) => total + node.open, 0);
  const rows = sizes(nodes);
  const warnings = facts.warnings ? warningsOf(facts.warnings) : [];
  return [
    rows.length > 0 && h("div", { class: "figures" },
      figure(amount(open), amount(cards), "GPUs are free"),
      figure(amount(waiting.items.length), null, waiting.items.length === 1 ? "Pending pod" : "Pending pods"),
      figure(amount(broken.length), null,
        broken.length === 1 ? "problem" : "problems")),
    rows.length > 0 && question(rows, context),
    h("div", { class: "columns" },
      section("Pending pods",
        waiting.items.length > 0 ? queue(waiting.items) : h("p", {}, "No GPU pods are Pending.")),
      h("div", {},
        rows.length > 0 ? section("Free", freeTable(rows)) : noGpus(),
        section("Problems",
          broken.length > 0 ? troubleList(broken) : h("p", {}, "No problems found.")),
        warnings.length > 0 &&
          section("Warnings", troubleList(warnings.slice(0, MOST_SHOWN)), more(warnings.length)))),
    facts.repartitions.items.length > 0 &&
      section("MIG layout changes", h("ul", {}, facts.repartitions.items.slice(0, 10).map(layoutChange)),
        h("p", {}, h("code", {}, "shikirictl recommend layout"), " lists all changes.")),
  ];
}

export function view(context) {
  const entries = ["/nodes", "/allocations", "/waiting", "/decisions?limit=1", "/unread-objects",
    "readyz?verbose", "/tenants", "/repartitions"].map(use);
  const warnings = context.me.everywhere.includes("read") ? use("/warnings").data : null;
  return [
    h("h1", { class: "unseen" }, "Overview"),
    known(entries, (nodes, allocations, waiting, decisions, unread, health, tenants, repartitions) =>
      show({ ...context, namespaces: tenants.items.flatMap((tenant) => tenant.status.namespaces) },
        { nodes: fleet(nodes.items, allocations.items), waiting, decisions, unread, health, repartitions,
          warnings })),
  ];
}
