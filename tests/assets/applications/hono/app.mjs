import { createHash } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { zValidator } from '@hono/zod-validator';
import { Hono } from 'hono';
import { setCookie } from 'hono/cookie';
import { etag } from 'hono/etag';
import { streamSSE, streamText } from 'hono/streaming';
import { z } from 'zod';

export const app = new Hono();

const id = zValidator('param', z.object({ id: z.coerce.number().int() }));
const item = z.object({ name: z.string().min(1).max(20), gib: z.number().int().min(1).max(100) });
const page = z.object({ limit: z.coerce.number().int().min(1).max(100).default(10) });

app.get('/ping', (c) => c.json({ ok: true }));

app.get('/items', zValidator('query', page), (c) => {
  const { limit } = c.req.valid('query');
  c.header('Link', `<${new URL(`?limit=${limit}&page=2`, c.req.url)}>; rel="next"`);
  return c.json({ limit, tag: c.req.queries('tag') ?? [] });
});

app.post('/items', zValidator('json', item), (c) => c.json({ id: 7, ...c.req.valid('json') }, 201, { Location: '/items/7' }));

app.get('/items/:id', id, (c) => {
  const { id: number } = c.req.valid('param');
  return number > 100 ? c.json({ error: 'no such item' }, 404) : c.json({ id: number, name: `item ${number}`, gib: 1 });
});
app.put('/items/:id', id, zValidator('json', item), (c) => c.json({ ...c.req.valid('param'), ...c.req.valid('json') }));
app.patch('/items/:id', id, zValidator('json', item.partial()), (c) => c.json({ ...c.req.valid('param'), ...c.req.valid('json') }));
app.delete('/items/:id', id, (c) => c.body(null, 204));

app.post('/form', zValidator('form', z.object({ note: z.string(), file: z.file() })), async (c) => {
  const { note, file } = c.req.valid('form');
  return c.json({ note, filename: file.name, length: file.size, sha256: createHash('sha256').update(await file.bytes()).digest('hex') });
});

app.post('/fields', async (c) => c.json(await c.req.parseBody({ all: true })));

app.put('/upload', async (c) => {
  const hash = createHash('sha256');
  let length = 0;
  for await (const chunk of c.req.raw.body ?? []) {
    hash.update(chunk);
    length += chunk.length;
  }
  return c.json({ length, sha256: hash.digest('hex') });
});

app.get('/echo/:rest{.*}', (c) => c.json({ rest: c.req.param('rest'), query: c.req.queries() }));

app.get('/redirect', (c) => c.redirect('/items/1'));
app.get('/redirect-relative', (c) => c.redirect('items/2'));
app.get('/redirect-url', (c) => c.redirect(new URL('/items/3', c.req.url)));

app.get('/stream', (c) => streamText(c, async (stream) => {
  for (let part = 1; part <= Number(c.req.query('parts') ?? 3); part++) {
    await stream.writeln(`part ${part}`);
  }
}));

app.get('/events', (c) => streamSSE(c, async (stream) => {
  for (const tick of [1, 2, 3]) {
    await stream.writeSSE({ id: String(tick), data: `tick ${tick}` });
  }
}));

app.get('/large', (c) => c.body(Buffer.alloc(Number(c.req.query('bytes') ?? 0), 'x'), 200, { 'Content-Type': 'application/octet-stream' }));

app.get('/fail', () => {
  throw new Error('the handler has failed');
});

// Hono's helpers for streams catch an error, and end the response as if it were complete.
app.get('/fail-late', (c) => c.body(ReadableStream.from((async function* parts() {
  yield Buffer.from('part 1\n');
  await setTimeout(200); // An abort may overtake a part that is not sent yet.
  throw new Error('the handler has failed after its first part');
})()), 200, { 'Content-Type': 'text/plain' }));

app.get('/cached', etag(), (c) => c.json({ version: 1 }, 200, { ETag: '"v1"' }));

app.get('/headers', (c) => {
  const note = c.req.header('X-Module-Note') ?? '';
  c.header('X-Module-Note', note);
  setCookie(c, 'session', 'abc');
  return c.json({ note });
});
