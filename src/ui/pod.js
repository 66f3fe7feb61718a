// Pod: why it waits, what would help, and what was said of it before.

import { activityText, useSamples } from "./activity.js";
import { h } from "./dom.js";
import { command, known, nodeLink, queueNotes, tenantLink } from "./parts.js";
import { scoring } from "./scoring.js";
import { use } from "./store.js";
import { amount, code, count, moment, precise, resource, sentence, since, unit, wall } from "./words.js";

export const title = "Pod";
export const titleOf = ([namespace, name]) => `${namespace}/${name}`;

const unblocker = (help, i) =>
  h("li", { key: `${i} ${help.text}` }, h("p", {}, sentence(help.text)),
    help.command && command(help.command));

const helpful = ({ unblockers, caveat, simulated }) =>
  unblockers.length > 0 && h("section", {}, h("h2", {}, "What would help"),
    h("p", { class: "quiet" }, "Each change was checked alone, by simulation."),
    caveat && h("p", {}, h("strong", {}, `${caveat}.`)),
    Boolean(simulated) && unblockers.some((help) => help.command?.includes("kubectl ")) && h("p", {},
      h("strong", {}, "This cluster is simulated, but kubectl commands would act on your real cluster.")),
    h("ol", { class: "unblockers" }, unblockers.map(unblocker)));

const timeline = (events) =>
  events.length > 0 && h("section", {}, h("h2", {}, "Scheduling history"),
    h("ol", { class: "timeline" }, events.map((event) =>
      h("li", { key: event.at + event.code }, h("time", { datetime: event.at }, moment(event.at)),
        h("span", {}, event.text || "the pod fit on a node")))));

function spread(nodes) {
  const all = Object.entries(nodes).sort(([, a], [, b]) => b - a);
  const total = all.reduce((sum, [, n]) => sum + n, 0);
  return total > 0 && h("section", {}, h("h2", {}, `Results for ${count(total, "node")}`),
    h("ul", { class: "spread" }, all.map(([name, n]) =>
      h("li", { key: name }, h("b", {}, n), h("span", {}, name === "Fits" ? "fits" : code(name)),
        h("span", { class: "bar", style: { "--part": n / total } })))));
}

const elsewhere = (texts) =>
  texts.length > 0 && h("section", {}, h("h2", {}, "Other messages"),
    texts.map((text) => h("p", { key: text }, text)));

const placed = (alloc) =>
  h("section", {}, h("h2", {}, "Allocation"), h("dl", {},
    h("dt", {}, "Node"), h("dd", {}, nodeLink(alloc.node)),
    Object.entries(alloc.resources).map(([name, n]) =>
      [h("dt", { key: name }, resource(name)), h("dd", {}, n)]),
    Object.entries(alloc.charge).map(([name, part]) =>
      [h("dt", { key: name }, unit(name)), h("dd", {}, precise(part))]),
    h("dt", {}, "Isolation"), h("dd", {}, wall(alloc.isolation)),
    h("dt", {}, "Activity"),
    h("dd", {}, activityText(useSamples(`?node=${encodeURIComponent(alloc.node)}`).get(alloc.uid))),
    h("dt", {}, "Quota"),
    h("dd", {}, alloc.quotaClass,
      alloc.quotaClass === "borrowed" && !alloc.terminating && " (can be reclaimed)"),
    h("dt", {}, "Tenant"), h("dd", {}, tenantLink(alloc.tenant)),
    alloc.subtenant && [h("dt", {}, "Subtenant"), h("dd", {}, alloc.subtenant)],
    h("dt", {}, "Since"), h("dd", {}, moment(alloc.since))));

const queued = (pod) =>
  pod.position !== null && h("section", {}, h("h2", {}, "Queue"),
    h("p", {}, `Position ${amount(pod.position)}`, pod.group !== null && `, with its group ${pod.group}`),
    pod.jobsAhead !== null && h("p", {}, `Jobs ahead for the same GPUs: ${amount(pod.jobsAhead)}`),
    queueNotes(pod));

function show(explanation, allocations, [namespace, name]) {
  const { headline, detail, since: from, nodes, timeline: events, elsewhere: others,
    scoring: scores } = explanation;
  // A force-deleted pod may still hold its GPUs while a new pod has its name.
  const isForceDeleted = explanation.code === "Ended" && Boolean(explanation.terminating);
  const alloc = allocations.items.find((one) => one.name === name && ("until" in one) === isForceDeleted);
  return [
    h("p", { class: "headline" }, headline),
    Boolean(detail) && h("p", {}, detail),
    from && !alloc && explanation.code !== "Ended" && !explanation.terminating &&
      h("p", { class: "quiet" }, `Pending for ${since(from)}.`),
    alloc && placed(alloc),
    queued(explanation),
    helpful(explanation),
    scoring(scores),
    h("div", { class: "columns" }, spread(nodes), h("div", {}, timeline(events), elsewhere(others))),
    command(`shikirictl explain pod ${namespace}/${name}`),
  ];
}

export function view({ rest }) {
  const [namespace = "", name = ""] = rest;
  const entries = [use(`/pods/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}/explanation`),
    use(`/allocations?namespace=${encodeURIComponent(namespace)}`)];
  return [
    h("h1", {}, h("span", { class: "quiet" }, `${namespace}/`), name),
    known(entries, (explanation, allocations) => show(explanation, allocations, rest)),
  ];
}
