// A web application on its own origin, which calls a module's routes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { launch, open, startDev } from './kit.mjs';

const MODULE = 'streams_py';
const CONTENT = Buffer.alloc(5 << 20, 'backup');
const BLOCKED = 'TypeError: Failed to fetch';

async function serveApplication(context) {
  const server = createServer((request, response) => response.setHeader('Content-Type', 'text/html').end('<input type="file">'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

/** These three run in the page, and return the error if the browser blocks them. */
function get({ url, key }) {
  return fetch(url, { headers: { Authorization: `Bearer ${key}` } }).then(({ status }) => status, String);
}

function upload({ url, key }) {
  const [body] = document.querySelector('input').files;
  return fetch(url, { method: 'PUT', body, headers: { Authorization: `Bearer ${key}` } }).then((response) => response.text(), String);
}

function follow({ url, key }) {
  return fetch(url, { headers: { Authorization: `Bearer ${key}`, 'Last-Event-ID': '6' } }).then(async ({ body }) => {
    let text = '';
    for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
      if ((text += chunk).includes('data: tick 9\n')) break;
    }
    return text.match(/tick \d+/g).slice(0, 3);
  }, String);
}

test('a page of an allowed origin uploads a file and follows events, and a page of another origin gets nothing', async (context) => {
  const [allowed, other] = [await serveApplication(context), await serveApplication(context)];
  const dev = await startDev('--mgrs', '1', '--plugin-path', join(import.meta.dirname, '../../../../tests/assets/modules', MODULE));
  context.after(() => dev.stop());
  const [folder, file] = [join(dev.cwd, 'uploads'), join(dev.cwd, 'backup.bin')];
  mkdirSync(folder);
  writeFileSync(file, CONTENT);
  await dev.ceph('config', 'set', 'mgr', `mgr/${MODULE}/folder`, folder, '--force');
  await dev.ceph('mgr', 'module', 'enable', MODULE);
  const key = `app:${await dev.ceph('auth_key_create', 'app', '--module', MODULE)}`;
  const call = (path, as = key) => ({ url: new URL(`/api/v2/${path}`, dev.address).href, key: as });
  const route = (path, as) => call(`module/${MODULE}/routes/${path}`, as);
  const browser = await launch();
  context.after(() => browser.close());
  const [page, stranger] = [await open(browser, allowed), await open(browser, other)];
  await Promise.all([page, stranger].map((one) => one.locator('input').setInputFiles(file)));

  assert.equal(await page.evaluate(get, route('hello')), BLOCKED);
  await dev.ceph('config', 'set', 'mgr', 'mgr/rest/allowed_origins', `${MODULE}=${allowed}`);
  for (const deadline = Date.now() + 90_000; await page.evaluate(get, route('hello')) !== 200; await setTimeout(100)) {
    assert.ok(Date.now() < deadline, 'the allowed origin gets no response');
  }

  assert.equal(await page.evaluate(upload, route('uploads/mine')), createHash('sha256').update(CONTENT).digest('hex'));
  assert.deepEqual(await page.evaluate(follow, route('events')), ['tick 7', 'tick 8', 'tick 9']);
  assert.equal(await page.evaluate(get, route('hello', 'app:wrong')), 401);
  assert.equal(await page.evaluate(get, call('session', dev.key)), BLOCKED);

  assert.equal(await stranger.evaluate(get, route('hello')), BLOCKED);
  assert.equal(await stranger.evaluate(upload, route('uploads/theirs')), BLOCKED);
  assert.equal(await stranger.evaluate(follow, route('events')), BLOCKED);
  assert.deepEqual(readdirSync(folder).sort(), ['mine.begun', 'mine.done']);
});
