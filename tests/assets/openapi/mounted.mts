// Calls an application of ../applications with the types of its own document.
import assert from 'node:assert/strict';
import { api, connect } from './connection.mjs';

const client = connect();
assert.match(api.servers[0].url, /\/api\/v2\/module\/app_\w+\/routes\/app\/?$/);

const created = await client.POST('/items', { body: { name: 'logs', gib: 5 } });
const name: string | undefined = created.data?.name;
assert.deepEqual([created.response.status, name], [201, 'logs']);

const found = await client.GET('/items/{id}', { params: { path: { id: 7 } } });
assert.equal(found.data?.id, 7);
assert.equal(new URL(created.response.headers.get('location') ?? '', found.response.url).href, found.response.url);
