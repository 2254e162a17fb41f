// Calls the tutorial's API with generated types. The argument is a team's key.
import assert from 'node:assert/strict';
import { api, connect, documentText, statuses } from './connection.mjs';

const ROOT = '/api/v2/module/quotas/routes';
const [team, admin] = [connect(process.argv[2]), connect()];
const approval = (gib: number) => ({ params: { path: { team: 'red' } }, body: { gib } });

await team.POST(`${ROOT}/requests`, { body: { gib: 80 } });
const requested: number | undefined = (await team.GET(`${ROOT}/requests`)).data?.red;
assert.equal(requested, 80);

const tooLarge: string | undefined = (await team.POST(`${ROOT}/requests`, { body: { gib: 10_001 } })).error?.detail;
assert.match(tooLarge ?? '', /gib.*10000/);
// @ts-expect-error The quota is a number.
await team.POST(`${ROOT}/requests`, { body: { gib: 'much' } });
// @ts-expect-error The quota is required.
await team.POST(`${ROOT}/requests`, { body: {} });
// @ts-expect-error So is the body.
await team.POST(`${ROOT}/requests`, {});

await connect('red:wrong').GET(`${ROOT}/requests`);
await team.POST(`${ROOT}/requests/{team}/approve`, approval(80));
const { error } = await admin.POST(`${ROOT}/requests/{team}/approve`, approval(5));
assert.deepEqual([error?.detail, error?.error], Array(2).fill('red has not requested 5 GiB'));
await admin.POST(`${ROOT}/requests/{team}/approve`, approval(80));
assert.deepEqual((await admin.GET(`${ROOT}/requests`)).data, {});
assert.deepEqual(statuses, [204, 200, 400, 400, 400, 400, 401, 403, 404, 204, 200]);

assert.equal(api.info.version, '1.0.0');
assert.match(documentText, /"minimum":1,"maximum":10000/);
assert.deepEqual(Object.keys(api.components.schemas).filter((name) => !documentText.includes(`"#/components/schemas/${name}"`)), []);
console.log(`${statuses.length} responses match the document`);
