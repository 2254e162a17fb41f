// The argument is the module's language. A typed constant fails the build if the generated type is unknown or another one.
import assert from 'node:assert/strict';
import { connect, statuses } from './connection.mjs';

const ROOT = '/api/v2/module/shares/routes';
const client = connect();

interface Share {
  name: string;
  id: string;
  created: string;
  tier: 'hot' | 'very_cold';
  target: 'hot' | 'very_cold' | null;
  note: string | null;
  bytes: number;
  quota: number | null;
  ratio: number | string | null;
  load: number | string | null;
  tags: string[];
  parent: Share | null;
  owner: { kind: 'team'; members: string[] } | { kind: 'person'; email: string } | null;
}

const root: Share = {
  name: 'root', id: '00000000-0000-0000-0000-000000000000', created: '2026-01-31', tier: 'hot', target: null, note: null, bytes: 0,
  quota: null, ratio: 0, load: 0, tags: [], parent: null, owner: null,
};
const home: Share = {
  name: 'home', id: '6f1c1f0e-3b0a-4c58-9d55-0a4f5f6f7a01', created: '2026-02-01', tier: 'very_cold', target: 'hot', note: 'für alle',
  bytes: 2 ** 50, quota: 2 ** 40, ratio: 1.5, load: 0.25, tags: ['a', 'b'], parent: root, owner: { kind: 'team', members: ['ada'] },
};
const named = (name: string) => ({ params: { path: { name } } });

const page: { items: (Share | null)[]; next: string | null } | undefined =
  (await client.GET(`${ROOT}/shares`, { params: { query: { tier: 'very_cold', osd: [1, 2], limit: 5 } } })).data;
assert.deepEqual(page, { items: [home, root], next: 'cold 1+2 5' });
const one: Share | undefined = (await client.GET(`${ROOT}/shares/{name}`, named('home'))).data;
assert.deepEqual(one, home);
const byOsd: Record<string, Share> | undefined = (await client.GET(`${ROOT}/osds`)).data;
assert.deepEqual(byOsd, { 3: home });

const wanted = { name: 'new', bytes: 2 ** 50, ratio: 0.5, note: null };
const created: Share | undefined = (await client.POST(`${ROOT}/shares`, { body: { ...wanted, gib: 7 } })).data;
assert.deepEqual(created, { ...root, ...wanted, quota: 7 });
// @ts-expect-error The size is required.
await client.POST(`${ROOT}/shares`, { body: wanted });

await client.GET(`${ROOT}/shares/{name}`, named('other'));
await client.DELETE(`${ROOT}/shares/{name}`, named('home'));
const detail: string | undefined = (await client.DELETE(`${ROOT}/shares/{name}`, named('other'))).error?.detail;
assert.equal(detail, 'there is no share other');

const forecast: { days: number | string | null; limit: number } | undefined = (await client.GET(`${ROOT}/forecast`)).data;
assert.deepEqual(forecast, process.argv[2] === 'dotnet' ? { days: 'Infinity', limit: 2 ** 64 } : { days: null, limit: 2 ** 53 - 1 });
assert.equal((await client.GET(`${ROOT}/state`, { parseAs: 'text' })).data, 'ok');
assert.deepEqual((await client.GET(`${ROOT}/export`, { parseAs: 'arrayBuffer' })).data, Uint8Array.of(0, 255).buffer);
assert.deepEqual((await client.GET(`${ROOT}/table`)).data, [{ name: 'home' }]);
assert.deepEqual((await client.GET(`${ROOT}/undeclared`)).data, { ok: true });

assert.deepEqual(statuses, [200, 200, 200, 201, 400, 404, 204, 404, 200, 200, 200, 200, 200]);
console.log(`openapi-typescript: ${statuses.length} responses match the document`);
