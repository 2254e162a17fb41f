// client.mts URL TEAM_KEY ADMIN_KEY: calls the tutorial's API with generated types, and validates each response against the document.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import createClient from 'openapi-fetch';
import type { paths } from './api.js';

const ROOT = '/api/v2/module/quotas/routes';
const [baseUrl, teamKey, adminKey] = process.argv.slice(2);
const text = readFileSync('openapi.json', 'utf8');
const api = JSON.parse(text);
const validator = new Ajv2020({ strict: false, validateFormats: false });
const statuses: number[] = [];

function clientOf(key: string) {
  const client = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${key}` } });
  client.use({
    async onResponse({ request, response, schemaPath }) {
      const { responses } = api.paths[schemaPath][request.method.toLowerCase()];
      const declared = responses[response.status] ?? (response.ok ? undefined : responses.default);
      const body = await response.clone().text();
      const seen = `${request.method} ${schemaPath}: ${response.status} ${body}`;
      assert.ok(declared, `the status is not declared: ${seen}`);
      if (declared.content === undefined) {
        assert.equal(body, '', seen);
      } else {
        const schema = declared.content[response.headers.get('content-type')?.split(';')[0] ?? '']?.schema;
        assert.ok(schema, `the media type is not declared: ${seen}`);
        assert.ok(validator.validate({ ...schema, components: api.components }, JSON.parse(body)), `${validator.errorsText()}: ${seen}`);
      }
      statuses.push(response.status);
    },
  });
  return client;
}

const [team, admin] = [clientOf(teamKey), clientOf(adminKey)];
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

await clientOf('red:wrong').GET(`${ROOT}/requests`);
await team.POST(`${ROOT}/requests/{team}/approve`, approval(80));
const { error } = await admin.POST(`${ROOT}/requests/{team}/approve`, approval(5));
assert.deepEqual([error?.detail, error?.error], Array(2).fill('red has not requested 5 GiB'));
await admin.POST(`${ROOT}/requests/{team}/approve`, approval(80));
assert.deepEqual((await admin.GET(`${ROOT}/requests`)).data, {});
assert.deepEqual(statuses, [204, 200, 400, 400, 400, 400, 401, 403, 404, 204, 200]);

assert.equal(api.info.version, '1.0.0');
assert.match(text, /"minimum":1,"maximum":10000/);
assert.deepEqual(Object.keys(api.components.schemas).filter((name) => !text.includes(`"#/components/schemas/${name}"`)), []);
console.log(`${statuses.length} responses match the document`);
