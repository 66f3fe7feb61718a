// test_generated_client.py compiles this file against the types that it generates, and runs it.
import createClient from "openapi-fetch";
import type { paths } from "./shikiri.js";

const API = "/apis/shikiri.dev/v1";

// An undeclared field has the type unknown, which fits none of these.
interface Results {
  refusal: number | undefined;
  created: string;
  ceilings: (string | number | undefined)[];
  warnings: string[] | undefined;
  stale: number | undefined;
  verdict: string;
  node: string;
  scores: [string, boolean, number | undefined][];
  free: number;
  bill: [string | undefined, string][];
  total: string;
}

function dataOf<T>(result: { data?: T; error?: { detail: string } }): T {
  if (result.data === undefined) throw new Error(result.error?.detail);
  return result.data;
}

export async function run(baseUrl: string, token: string, billedUntil: string): Promise<Results> {
  const anonymous = await createClient<paths>({ baseUrl }).GET(`${API}/tenants`);
  const client = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${token}` } });
  const tenant = dataOf(await client.POST(`${API}/tenants`, {
    body: {
      metadata: { name: "speech" },
      spec: { namespaces: ["speech"], quota: { gpuEquivalents: { ceiling: 2 } } },
    },
  }));

  const path = { tenant: "speech" };
  const read = () => client.GET(`${API}/tenants/{tenant}/quota`, { params: { path } });
  const etag = (await read()).response.headers.get("ETag") ?? "";
  const patch = (gpus: number, dryRun?: "All") => client.PATCH(`${API}/tenants/{tenant}/quota`, {
    params: { path, query: { dryRun }, header: { "If-Match": etag } },
    headers: { "Content-Type": "application/merge-patch+json" },
    body: { spec: { gpuEquivalents: { guaranteed: gpus - 1, ceiling: gpus } } },
  });
  const preview = dataOf(await patch(99, "All"));
  const quotas = [preview, dataOf(await read()), dataOf(await patch(4)), dataOf(await read())];
  const stale = await patch(5);

  const dryRun = dataOf(await client.POST(`${API}/dry-runs`, {
    body: {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "train", namespace: "speech" },
      spec: { containers: [{ name: "train", image: "train", resources: { limits: { "nvidia.com/gpu": 4 } } }] },
    },
  }));
  const pod = dryRun.pods[0];
  const node = dataOf(await client.GET(`${API}/nodes/{node}`, { params: { path: { node: pod.node } } }));
  const query = { by: "tenant", from: "2020-01-01", to: billedUntil };
  const bill = dataOf(await client.GET(`${API}/usage`, { params: { query } }));

  return {
    refusal: anonymous.error?.status,
    created: tenant.metadata.name,
    ceilings: quotas.map((quota) => quota.spec.gpuEquivalents.ceiling),
    warnings: preview.warnings,
    stale: stale.error?.status,
    verdict: dryRun.verdict,
    node: pod.node,
    scores: pod.nodes.map((one) => [one.name, one.fits, one.score]),
    free: node.status.pools[0].free,
    bill: bill.items.map((row) => [row.tenant, row.gpuEquivalentHours]),
    total: bill.total.cost,
  };
}
