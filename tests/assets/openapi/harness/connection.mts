// A client with the generated types, which also validates each response against the document.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import createClient from 'openapi-fetch';
import type { paths } from './api.js';

export const documentText = readFileSync('openapi.json', 'utf8');
export const api = JSON.parse(documentText);
/** The status of each response so far. */
export const statuses: number[] = [];

const baseUrl = new URL(api.servers?.[0]?.url ?? '/', process.env.DOCUMENT_URL).href;
const validator = new Ajv2020({ strict: false, validateFormats: false });

export function connect(key = process.env.API_KEY) {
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
        const media = response.headers.get('content-type')?.split(';')[0] ?? '';
        const schema = (declared.content[media] ?? declared.content[`${media.split('/')[0]}/*`] ?? declared.content['*/*'])?.schema;
        assert.ok(schema, `the media type is not declared: ${seen}`);
        const value = media.endsWith('json') ? JSON.parse(body) : body;
        assert.ok(validator.validate({ ...schema, components: api.components }, value), `${validator.errorsText()}: ${seen}`);
      }
      statuses.push(response.status);
    },
  });
  return client;
}
