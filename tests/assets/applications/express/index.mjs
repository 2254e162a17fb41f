import express from 'express';
import { defineModule } from 'mgrp';
import { app } from './app.mjs';

function createApp(mgr) {
  app.get('/whoami', (req, res) => res.json({ caller: req.user.caller, key_kind: req.user.keyKind }));
  app.get('/store/:key', (req, res) => {
    const value = mgr.store.get(req.params.key);
    return value === undefined ? res.sendStatus(404) : res.type('text').send(value);
  });
  app.put('/store/:key', express.text({ type: () => true }), async (req, res) => {
    await mgr.store.set(req.params.key, req.body ?? '');
    res.sendStatus(204);
  });
  return app;
}

export default defineModule({
  mounts: { '/app': { listener: createApp, maxBodyBytes: 16 * 1024 * 1024 } },
});
