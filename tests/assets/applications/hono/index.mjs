import { defineModule } from 'mgrp';
import { app } from './app.mjs';

app.get('/whoami', (c) => c.json({ caller: c.env.caller, key_kind: c.env.keyKind }));
app.get('/store/:key', (c) => {
  const value = c.env.mgr.store.get(c.req.param('key'));
  return value === undefined ? c.notFound() : c.text(value);
});
app.put('/store/:key', async (c) => {
  await c.env.mgr.store.set(c.req.param('key'), await c.req.text());
  return c.body(null, 204);
});

export default defineModule({
  mounts: { '/app': { fetch: () => app.fetch, maxBodyBytes: 16 * 1024 * 1024 } },
});
