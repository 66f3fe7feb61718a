// Tenants: what each may use, uses, borrows and lends, as one bar for each limit.

import { h } from "./dom.js";
import { compare, groupBy, palette } from "./fleet.js";
import { command, firstOf, known, podLink, table } from "./parts.js";
import { use } from "./store.js";
import { count, moment, precise, since, unit } from "./words.js";

export const title = "Tenants";

const isLimited = (limit) => limit.ceiling !== "unlimited";

// --- a limit --------------------------------------------------------------------------------------

const piece = (name, from, to, most) =>
  to > from && h("span", { key: name, class: name,
    style: { "--from": from / most, "--part": (to - from) / most } });

function measure(status) {
  const used = Number(status.used ?? 0);
  const borrowed = Number(status.borrowed ?? 0);
  const guaranteed = Number(status.guaranteed ?? 0);
  const most = isLimited(status) ? Number(status.ceiling) : Math.max(used, guaranteed) * 1.25;
  const lent = Number(status.lent ?? 0);
  return { used, borrowed, guaranteed, lent, most: Math.max(most, used, guaranteed) || 1 };
}

function words(limit, { used, borrowed, guaranteed, lent }) {
  return [
    borrowed > 0 ? `${precise(used)} used, ${precise(borrowed)} of it borrowed` : `${precise(used)} used`,
    limit.guaranteed !== undefined && `${precise(guaranteed)} guaranteed`,
    lent > 0 && `${precise(lent)} free to borrow`,
    isLimited(limit) ? `${precise(limit.ceiling)} at most` : "no ceiling",
  ].filter(Boolean).join(" · ");
}

function bar(name, limit, status, tenant) {
  const sizes = measure(status);
  const { used, borrowed, guaranteed, lent, most } = sizes;
  const isOver = status.overCeiling;
  return h("div", { key: name, class: isOver ? "limit over" : "limit" },
    h("h3", {}, unit(name), isOver && h("span", { class: "trouble" }, "over its ceiling")),
    h("div", { class: "track", "aria-hidden": "true" },
      piece("own", 0, used - borrowed, most),
      piece("borrowed", used - borrowed, used, most),
      piece("lent", Math.max(used, guaranteed - lent), guaranteed, most),
      guaranteed > 0 && h("span", { class: "mark", style: { "--from": guaranteed / most } })),
    h("p", {}, words(status, sizes)),
    h("details", {}, h("summary", {}, "Change"),
      command(`shikirictl set quota ${tenant} --unit ${name} ` +
        `${limit.guaranteed === undefined ? "" : `--guaranteed ${limit.guaranteed} `}` +
        `--ceiling ${limit.ceiling ?? limit.guaranteed}`)));
}

// --- a budget: what is used up, and where that leads ----------------------------------------------

const BURN = { width: 260, height: 56 };
const BUDGETS = { gpuHours: "GPU hours", cost: "cost" };

function burn(name, budget, { metadata, spec }) {
  const part = budget[name];
  const [from, to] = [Date.parse(budget.from), Date.parse(budget.to)];
  const x = (BURN.width * (Date.now() - from)) / (to - from);
  const top = Math.max(100, part.forecastPercent, part.percent);
  const y = (percent) => BURN.height - (BURN.height * percent) / top;
  const text = `${part.percent} % of the ${BUDGETS[name]} used; ` +
    `${part.forecastPercent} % by ${moment(budget.to)}`;
  return h("div", { key: name, class: "limit" },
    h("h3", {}, `Budget: ${BUDGETS[name]}`,
      part.forecastPercent > 100 && h("span", { class: "trouble" }, "overrun forecast")),
    h("svg", { class: "burn", role: "img", "aria-label": text, ...BURN,
      viewBox: `0 -2 ${BURN.width} ${BURN.height + 4}` },
      h("path", { class: "full", d: `M0 ${y(100)}H${BURN.width}` }),
      h("path", { class: "spent", d: `M0 ${BURN.height}L${x} ${y(part.percent)}` }),
      h("path", { class: "ahead", d: `M${x} ${y(part.percent)}L${BURN.width} ${y(part.forecastPercent)}` })),
    h("p", {}, text),
    h("details", {}, h("summary", {}, "Change"), command(`shikirictl set budget ${metadata.name} ` +
      `${name === "cost" ? "--cost" : "--gpu-hours"} ${spec.budget[name]}`)));
}

const budgets = (budget, tenant) =>
  budget && Object.keys(BUDGETS).filter((name) => budget[name])
    .map((name) => burn(name, budget, tenant));

// --- a tenant -------------------------------------------------------------------------------------

const MOST_BARS = 6;

function card(tenant, quota, colours) {
  const { name } = tenant.metadata;
  const { budget, ...limits } = quota?.status ?? {};
  const { fairShare } = tenant.status;
  const colour = colours.get(name);
  const bars = Object.entries(quota?.spec ?? {})
    .map(([what, limit]) => bar(what, limit, limits[what] ?? limit, name));
  return h("section", { key: name, class: `tenant-card shade${colour?.shade ?? 0}`,
    style: { "--hue": colour?.hue } },
    h("h2", {}, h("span", { class: "swatch held", "aria-hidden": "true" }), name,
      h("span", { class: "quiet" }, tenant.spec.displayName ?? ""),
      tenant.spec.suspended && h("span", { class: "trouble" }, "suspended")),
    h("p", { class: "quiet" }, (tenant.spec.subtenants?.isolate ? "A trust domain for each namespace · "
      : `Trust domain ${tenant.spec.trustDomain ?? name} · `) +
      `${count(tenant.status.allocations, "pod")} with GPUs`),
    fairShare && h("p", { class: "quiet" },
      `Weight ${fairShare.weight} · share ${precise(fairShare.share)} (the smallest goes first)`),
    bars.length === 0 && h("p", {}, "No quota: limited only by cluster capacity."),
    bars.slice(0, MOST_BARS),
    bars.length > MOST_BARS && h("details", {},
      h("summary", {}, `and ${count(bars.length - MOST_BARS, "more limit")}`), bars.slice(MOST_BARS)),
    budgets(budget, tenant));
}

// --- subtenants -----------------------------------------------------------------------------------

const MOST_SUBTENANTS = 50;

const ceilings = ({ spec, status }) => Object.entries(spec.quota ?? {})
  .filter(([, limit]) => isLimited(limit))
  .map(([name, limit]) => `${unit(name)}: ${precise(status.used[name] ?? 0)} of ${precise(limit.ceiling)}`);

const spent = ({ budget }) => Object.keys(BUDGETS).filter((name) => budget?.[name])
  .map((name) => `${budget[name].percent} % of the ${BUDGETS[name]}`);

const subtenantRow = (item) => ({
  key: item.subtenant,
  cells: [item.subtenant, precise(item.status.used.gpuEquivalents), ceilings(item).join(", ") || "none",
    spent(item.status).join(", ") || "none", item.status.fairShare.weight,
    precise(item.status.fairShare.share)],
});

const subtenants = ({ items }) => [...groupBy(items, (item) => item.tenant)].map(([tenant, all]) =>
  h("section", { key: tenant }, h("h2", {}, `Subtenants of ${tenant}`),
    table(`Subtenants of ${tenant}`, ["Subtenant", "#GPUs", "Ceilings", "Budget used", "#Weight", "#Share"],
      all.sort((a, b) => b.status.fairShare.share - a.status.fairShare.share)
        .slice(0, MOST_SUBTENANTS).map(subtenantRow)),
    all.length > MOST_SUBTENANTS && [h("p", { class: "quiet" }, `These have the largest shares of ` +
      `${count(all.length, "subtenant")}.`), command(`shikirictl top subtenants ${tenant}`)]));

// --- who borrows ----------------------------------------------------------------------------------

const lenders = (quotas, borrower) =>
  quotas.items.filter(({ metadata, status }) => metadata.name !== borrower &&
    Object.values(status).some((part) => Number(part.lent) > 0)).map(({ metadata }) => metadata.name);

const MOST_NAMED = 5;

const borrower = (quotas) => ([tenant, allocs]) => {
  const gpus = allocs.reduce((sum, alloc) => sum + Number(alloc.charge.gpuEquivalents ?? 0), 0);
  return {
    key: tenant,
    cells: [tenant, precise(gpus), lenders(quotas, tenant).join(", ") || "others", since(allocs[0].since),
      firstOf(allocs, MOST_NAMED, podLink)],
  };
};

function borrowing(allocations, quotas) {
  const all = allocations.items.filter((alloc) => alloc.quotaClass === "borrowed")
    .sort((a, b) => compare(a.since, b.since));
  return all.length > 0 && h("section", {}, h("h2", {}, "Borrowing"),
    table("Borrowed GPUs", ["Tenant", "#GPUs", "Lenders", "Age", "Pods, oldest first"],
      [...groupBy(all, (alloc) => alloc.tenant)].map(borrower(quotas))));
}

const PLANS = {
  __proto__: null,
  planned: "would be evicted",
  carriedOut: "are being evicted",
  placed: "were evicted",
  failed: "could not be evicted",
};

const reclaiming = (reclaims) =>
  reclaims.items.length > 0 && h("section", {}, h("h2", {}, "Reclaims"),
    h("ul", {}, reclaims.items.map((plan) =>
      h("li", { key: plan.pod + plan.since }, `For ${plan.pod}, on ${plan.node}: `,
        plan.victims.map((pod) => (pod.name ? `${pod.namespace}/${pod.name}` : pod.tenant)).join(", "),
        ` ${PLANS[plan.state] ?? plan.state}`))));

const show = (tenants, quotas, allocations, reclaims) => {
  const colours = palette(tenants.items, allocations.items);
  const quotaOf = new Map(quotas.items.map((quota) => [quota.metadata.name, quota]));
  if (tenants.items.length === 0)
    return h("p", {}, "No tenants yet. ", h("code", {}, "shikirictl create tenant"),
      " creates one from namespaces.");
  return [
    h("div", { class: "tenant-cards" }, tenants.items.map((tenant) =>
      card(tenant, quotaOf.get(tenant.metadata.name), colours))),
    tenants.items.some((tenant) => tenant.spec.subtenants) && known([use("/subtenants")], subtenants),
    borrowing(allocations, quotas),
    reclaiming(reclaims),
  ];
};

export const view = () => [
  h("h1", {}, "Tenants"),
  known(["/tenants", "/quotas", "/allocations", "/reclaims"].map(use), show),
];
