'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { compileRequest } = require('../lib/route-schema.js');
const { declareRoutes, describeRoutes } = require('../lib/routes.js');
const { FakeHost, moduleWith } = require('./fake-host.js');

const SCHEMA = {
  params: { properties: { id: { type: 'integer' } } },
  query: { properties: { dry: { type: 'boolean' }, osd: { type: 'array', items: { type: 'integer', minimum: 0 } } }, required: ['dry'] },
  body: {
    type: 'object',
    properties: { name: { type: 'string', pattern: '^[a-z]+$', maxLength: 4 }, tier: { anyOf: [{ enum: ['hot'] }, { type: 'null' }] } },
    required: ['name'],
    additionalProperties: false,
  },
  responses: { 200: { type: 'string' }, 201: { type: 'object' }, 204: null },
};

const declare = (schema) => declareRoutes({ 'PUT /shares/{id}': { schema } }, () => () => {}, () => []);

test('A request that does not match the schema gets status 400 and does not reach the handler', async (t) => {
  const host = await FakeHost.running(t, moduleWith(`routes: {
    'PUT /shares/{id}': { schema: ${JSON.stringify(SCHEMA)}, handler: () => 'done' },
  }`));
  const put = (changes) =>
    host.route('PUT /shares/{id}', { params: { id: '1' }, query: { dry: ['true'] }, body: '{"name": "a"}', ...changes });

  assert.equal((await put({ query: { dry: ['false'], osd: ['0', '1'] }, body: '{"name": "a", "tier": null}' })).body, 'done');
  for (const [changes, error] of [
    [{ params: { id: '1.5' } }, 'path.id must have the type integer'],
    [{ query: {} }, "query lacks 'dry'"],
    [{ query: { dry: ['true', 'no'] } }, 'query.dry is given more than once'],
    [{ query: { dry: ['true'], osd: ['1', '-1'] } }, 'query.osd[1] must be at least 0'],
    [{ body: '[]' }, "the request's body must have the type object"],
    [{ body: '{"name": "A"}' }, '$.name must match ^[a-z]+$'],
    [{ body: '{"name": "abcde"}' }, '$.name must have at most 4 characters'],
    [{ body: '{"name": "a", "tier": "cold"}' }, '$.tier must be one of hot'],
    [{ body: '{"name": "a", "constructor": 1}' }, '$.constructor is not allowed'],
  ]) {
    const { status, json } = await put(changes);
    assert.deepEqual([status, json], [400, { error }]);
  }
});

test('A parameter is valid if its text fits any alternative', () => {
  const integer = { type: 'integer', minimum: 1 };
  for (const [member, valid, invalid] of [
    [{ anyOf: [integer, { type: 'null' }] }, ['v=5'], ['v=0', 'v=many', 'v=1&v=2']],
    [{ anyOf: [integer, { const: 'all' }] }, ['v=5', 'v=all'], ['v=1.5', 'v=none']],
    [{ anyOf: [{ type: 'boolean' }, { type: 'array', items: { enum: [2, 3] } }] }, ['v=true', 'v=2', 'v=2&v=3'], ['v=4', 'v=true&v=2']],
    [{ enum: ['1', 2, false] }, ['v=1', 'v=2', 'v=false'], ['v=3', 'v=true']],
    [{ type: ['integer', 'string'], maximum: 5 }, ['v=5', 'v=1.10'], ['v=6']],
    [{ type: ['array', 'null'], items: integer }, ['v=1', 'v=1&v=2'], ['v=one', 'v=1&v=0']],
    [{ type: 'integer', anyOf: [{ maximum: 1 }, { minimum: 5 }] }, ['v=1', 'v=5'], ['v=3']],
  ]) {
    const check = compileRequest({ query: { properties: { v: member } } }, 'GET /');
    const accepted = [...valid, ...invalid].filter((query) => check({ params: {}, query: new URLSearchParams(query) }) === undefined);
    assert.deepEqual(accepted, valid, JSON.stringify(member));
  }
});

test('A response has the media type of each of its alternatives', () => {
  for (const [schema, media] of [
    [{ enum: ['ok', 'bad'] }, ['text/plain']],
    [{ type: ['string', 'null'] }, ['text/plain', 'application/json']],
    [{ oneOf: [{ type: 'string', format: 'binary' }, { type: 'object' }] }, ['application/octet-stream', 'application/json']],
    [{ type: 'string', contentMediaType: 'text/csv' }, ['text/csv']],
    [{}, ['application/json']],
  ]) {
    const { responses } = describeRoutes(declare({ responses: { 200: schema } })).routes['PUT /shares/{id}'];
    assert.deepEqual(Object.keys(responses[200]), media);
  }
});

test('A schema that would not be enforced fails the load', () => {
  assert.throws(() => declare({ body: { uniqueItems: true } }), /PUT \/shares\/\{id\}.*"uniqueItems" cannot be checked/);
  assert.throws(() => declare({ body: { type: 'int' } }), /"int" is not a type/);
  assert.throws(() => declare({ query: { dry: { type: 'boolean' } } }), /with "properties"/);
  assert.throws(() => declare({ params: { properties: { name: {} } } }), /"params" has 'name', but the path has no \{name\}/);
  assert.throws(() => declare({ querystring: {} }), /only "params", "query", "body" and "responses"/);
});

test('The description has the parameters, the body and the responses of the schema', () => {
  assert.deepEqual(describeRoutes(declare(SCHEMA)).routes['PUT /shares/{id}'], {
    parameters: [
      { name: 'id', in: 'path', required: false, schema: SCHEMA.params.properties.id },
      { name: 'dry', in: 'query', required: true, schema: SCHEMA.query.properties.dry },
      { name: 'osd', in: 'query', required: false, schema: SCHEMA.query.properties.osd },
    ],
    body: { required: true, schema: SCHEMA.body },
    responses: { 200: { 'text/plain': { type: 'string' } }, 201: { 'application/json': { type: 'object' } }, 204: {} },
  });
  const { responses } = describeRoutes(declare(undefined)).routes['PUT /shares/{id}'];
  assert.deepEqual(responses, { '2XX': { '*/*': {} }, default: { '*/*': {} } });
});
