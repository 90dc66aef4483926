// Does the same as Program.cs, with the types that openapi-typescript generates.
import createClient from 'openapi-fetch';
import type { components, paths } from './api.js';

declare const process: { argv: string[]; stdin: { toArray(): Promise<unknown[]> } };

const [baseUrl, cluster, ...others] = process.argv.slice(2);
const api = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${(await process.stdin.toArray()).join('')}` } });

function ok<T>(answer: { data?: T; error?: { detail?: string | null } }): T {
  if (answer.data === undefined) throw new Error(JSON.stringify(answer.error));
  return answer.data;
}

async function put(cluster: string, body: components['schemas']['ClusterTopology'], dryRun: boolean, etag?: string) {
  const params = { path: { cluster }, query: { dryRun }, header: { 'If-Match': etag } };
  return ok(await api.PUT('/api/v1/clusters/{cluster}/topology', { params, body }));
}

for (const name of others) {
  const read = await api.GET('/api/v1/clusters/{cluster}/topology', { params: { path: { cluster: name } } });
  await put(name, ok(read), false, read.response.headers.get('ETag')!);
}

const path = { cluster };
const { topology, cluster: info } = ok(await api.GET('/api/v1/clusters/{cluster}/status', { params: { path } }));
for (const resource of topology.groups![0].resources!) {
  if (resource.kind === 'ip') console.log(`VIP ${resource.address}`);
}
topology.virtualServices![0].realServers!.push({ name: 'web3', address: '192.0.2.23' });
// @ts-expect-error: the field belongs to another kind
topology.groups![0].conditions = [{ kind: 'process', name: 'proxy', unit: 'haproxy' }];
topology.groups![0].conditions = [{ kind: 'process', name: 'proxy', process: 'haproxy' }];
console.log(`plan for ${(await put(cluster, topology, true)).nodes!.length} nodes`);
console.log(`revision ${(await put(cluster, topology, false, info.eTag)).number}`);

const drain = async (dryRun: boolean) => ok(await api.POST('/api/v1/clusters/{cluster}/actions/drain',
  { params: { path, query: { dryRun } }, body: { service: 'http', realServer: 'web3' } }));
console.log(`${(await drain(true)).changes!.length} change`);
const params = { path: { cluster, operation: (await drain(false)).id! } };
let operation;
while (!(operation = ok(await api.GET('/api/v1/clusters/{cluster}/operations/{operation}', { params }))).endedAt)
  await new Promise(resolve => setTimeout(resolve, 50));
console.log(`${operation.kind} ${operation.state}`);
