// A reload of the module that serves the console.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { launch, logIn, open, see, startDev } from './kit.mjs';

const EVENTS = /\/api\/v2\/events/;

test('the console stays logged in while rest is reloaded, and its event stream reconnects', async (context) => {
  const dev = await startDev('--mgrs', '1');
  context.after(() => dev.stop());
  const browser = await launch();
  context.after(() => browser.close());
  const page = await open(browser, dev.address);
  await Promise.all([page.waitForResponse(EVENTS), logIn(page, dev.key)]);

  // These requests share the stream's HTTP/2 connection, and keep it busy.
  const statuses = page.evaluate(async (key) => {
    const seen = new Set();
    while (!sessionStorage.getItem('reloaded')) {
      const response = fetch('../api/v2/session', { headers: { Authorization: `Bearer ${key}` } });
      seen.add(await response.then(({ status }) => status, String));
    }
    return [...seen];
  }, dev.key);
  const [stream] = await Promise.all([page.waitForResponse(EVENTS), dev.ceph('module', 'reload', 'rest')]);
  await page.evaluate(() => sessionStorage.setItem('reloaded', 'yes'));

  assert.equal(stream.status(), 200);
  assert.deepEqual(await statuses, [200]);
  dev.type('stop osd.2');
  await see(page, '2 of 3 up');
  assert.deepEqual(page.troubles, []);
});
