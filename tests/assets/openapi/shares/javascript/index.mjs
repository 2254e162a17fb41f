import { defineModule, RouteError, RouteResponse, Table } from 'mgrp';

const object = (properties, required = Object.keys(properties)) => ({ type: 'object', properties, required });
const orNull = (...choices) => ({ anyOf: [...choices, { type: 'null' }] });
const [text, integer, number] = ['string', 'integer', 'number'].map((type) => ({ type }));
const texts = { type: 'array', items: text };
const tier = { anyOf: [{ const: 'hot' }, { const: 'very_cold' }] };
const share = { $ref: '#/$defs/Share' };
const $defs = {
  Team: object({ kind: { const: 'team' }, members: texts }),
  Person: object({ kind: { const: 'person' }, email: text }),
  Share: object({
    name: text,
    id: { type: 'string', format: 'uuid' },
    created: { type: 'string', format: 'date' },
    tier,
    target: orNull(tier),
    note: orNull(text),
    bytes: integer,
    quota: orNull(integer),
    ratio: number,
    load: { anyOf: [integer, number] },
    tags: texts,
    parent: orNull(share),
    owner: orNull({ $ref: '#/$defs/Team' }, { $ref: '#/$defs/Person' }),
  }),
};

const root = {
  name: 'root', id: '00000000-0000-0000-0000-000000000000', created: '2026-01-31', tier: 'hot', target: null, note: null, bytes: 0,
  quota: null, ratio: 0, load: 0, tags: [], parent: null, owner: null,
};
const home = {
  name: 'home', id: '6f1c1f0e-3b0a-4c58-9d55-0a4f5f6f7a01', created: '2026-02-01', tier: 'very_cold', target: 'hot', note: 'für alle',
  bytes: 2 ** 50, quota: 2 ** 40, ratio: 1.5, load: 0.25, tags: ['a', 'b'], parent: root, owner: { kind: 'team', members: ['ada'] },
};

function find(name) {
  if (name !== home.name) throw new RouteError(404, `there is no share ${name}`);
  return home;
}

export default defineModule({
  routes: {
    'GET /shares': {
      schema: {
        query: object({ tier, osd: { type: 'array', items: integer }, limit: orNull(integer) }, ['tier', 'osd']),
        responses: { 200: { ...object({ items: { type: 'array', items: share }, next: orNull(text) }), $defs } },
      },
      handler: ({ query }) => ({
        items: [home, root], next: `${query.get('tier') === 'hot' ? 'hot' : 'cold'} ${query.getAll('osd').join('+')} ${query.get('limit')}`,
      }),
    },
    'GET /shares/{name}': { schema: { responses: { 200: { ...share, $defs } } }, handler: ({ params }) => find(params.name) },
    'DELETE /shares/{share}': { schema: { responses: { 204: null } }, handler: ({ params }) => void find(params.share) },
    'POST /shares': {
      schema: {
        body: object({
          name: { ...text, maxLength: 8 }, gib: { ...integer, minimum: 1, maximum: 100 }, bytes: integer, ratio: number, note: orNull(text),
        }, ['name', 'gib', 'bytes', 'ratio']),
        responses: { 201: { ...share, $defs } },
      },
      handler(request) {
        const { gib, ...others } = request.json();
        return new RouteResponse({ ...root, ...others, quota: gib }, { status: 201 });
      },
    },
    'GET /osds': { schema: { responses: { 200: { type: 'object', additionalProperties: share, $defs } } }, handler: () => ({ 3: home }) },
    'GET /forecast': {
      schema: { responses: { 200: object({ days: orNull(number), limit: integer }) } },
      handler: () => ({ days: Infinity, limit: Number.MAX_SAFE_INTEGER }),
    },
    'GET /state': { schema: { responses: { 200: { enum: ['ok', 'bad'] } } }, handler: () => 'ok' },
    'GET /export': { schema: { responses: { 200: { type: 'string', format: 'binary' } } }, handler: () => Uint8Array.of(0, 255) },
    'GET /table': { schema: { responses: { 200: { type: ['array', 'object'] } } }, handler: () => new Table({ name: 'text' }, [home]) },
    'GET /undeclared': () => ({ ok: true }),
  },
});
