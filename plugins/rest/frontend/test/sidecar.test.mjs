// The console of a sidecar, whose modules start in observe mode.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkLayout, fillCommand, go, hold, launch, logIn, open, press, see, startDev, startSidecar, submit } from './kit.mjs';

test('the console of a sidecar reports what it cannot do, and the commands that it offers work', async (context) => {
  const dev = await startDev('--dir', 'cluster', '--mgrs', '1');
  await dev.packGreeter('1.0.0');
  const sidecar = await startSidecar(dev, '--plugin-path', join(dev.cwd, 'greeter'));
  context.after(() => sidecar.stop().then(dev.stop));
  await sidecar.ceph('mgr', 'module', 'enable', 'greeter');
  await sidecar.ceph('mgr', 'module', 'enable', 'preview');
  const browser = await launch();
  context.after(() => browser.close());
  const page = await open(browser, sidecar.address, { permissions: ['clipboard-read', 'clipboard-write'] });
  const note = page.getByRole('complementary', { name: 'Observe mode' });
  async function copy(place) {
    await press(place, 'Copy');
    await see(place, 'Copied');
    return page.evaluate(() => navigator.clipboard.readText());
  }
  await see(page, 'To create one, run mgrp ceph --dir DIR auth_key_create NAME.');
  await logIn(page, sidecar.key);

  for (const hash of ['cluster', 'osds', 'pools', 'modules', 'commands', 'logs', 'pages/greeter', 'modules/greeter']) {
    await go(page, hash);
    await page.locator(`nav [aria-current=page][href="#${hash.replace('modules/greeter', 'modules')}"]`).waitFor();
    await see(note, 'the console cannot change anything');
    assert.equal(await page.getByText(/observe mode/i).count(), 1);
    await see(page.getByRole('banner'), /^HEALTH_/);
  }
  await press(page, 'Disable');
  await see(page.getByRole('dialog'), /in observe mode.* mgrp ceph --dir '.*side car' module mode rest act/);
  assert.deepEqual(await page.getByRole('dialog').locator('.end button').allInnerTexts(), ['Close']);
  await press(page, 'Close');
  if (process.env.SCREENSHOT) await page.screenshot({ path: process.env.SCREENSHOT });

  await fillCommand(page, 'mgr module disable', { module: 'rest' });
  await see(page.getByRole('dialog'), /run 'mgrp ceph --dir .* mgr module enable rest' in a shell/);
  await press(page, 'Close');
  await go(page, 'pages/greeter');
  await see(page.getByRole('main'), /^mgrp ceph --dir .* guests$/);

  await go(page, 'commands/config+set');
  assert.match(await page.locator('a.choice').first().innerText(), /^status\n/);
  const setting = page.getByRole('form', { name: 'config set' });
  await setting.locator('[name=who]').fill('mgr');
  await setting.locator('[name=name]').fill('mgr/balancer/mode');
  await see(setting, /^ceph config set mgr mgr\/balancer\/mode/);
  await setting.locator('[name=name]').fill('mgr/greeter/log_level');
  await see(setting, /^mgrp ceph --dir .* config set mgr mgr\/greeter\/log_level/);

  await fillCommand(page, 'osd set', { key: 'noout' });
  await see(page.getByRole('dialog'), 'Run this in a shell');
  await press(page, 'Close');
  assert.equal(await copy(page.getByRole('form', { name: 'osd set' })), 'ceph osd set noout');
  await go(page, 'commands/greet');
  assert.match(await submit(page, 'greet', { whom: 'Ada' }), /hello Ada/);
  assert.match(await sidecar.shell(await copy(page.getByRole('form', { name: 'greet' }))), /hello Ada/);

  await fillCommand(page, 'osd pause', {});
  await see(page.getByRole('dialog'), 'Verdict: unsafe');
  await press(page, 'Close');

  await go(page, 'pages/preview');
  assert.match(await submit(page, 'preview', { inbuf: 'ceph osd pause' }), /Verdict: unsafe/);
  await note.getByText('Allow changes').click();
  await checkLayout(page, 'sidecar');
  const offer = await copy(note);
  assert.doesNotMatch(offer, /preview/);
  await sidecar.shell(offer);
  await note.waitFor({ state: 'detached' });
  await go(page, 'commands/announce');
  assert.match(await submit(page, 'announce', { text: 'held back' }), /module 'greeter' is in observe mode, so 1 change/);
  await go(page, 'pages/greeter');
  await note.getByText('Allow changes').click();
  await sidecar.shell(await copy(note));
  await go(page, 'commands/announce');
  await submit(page, 'announce', { text: 'sent for real' });
  assert.match(await dev.ceph('--dir', 'cluster', 'log', 'last', '100'), /sent for real/);

  await go(page, 'modules/greeter');
  await page.getByLabel('word', { exact: true }).fill('ahoy');
  await press(page, 'Save word');
  const saving = await hold(page, '**/cluster/command', () => press(page, 'Run config set'));
  await see(page.locator('.toast'), /^Running: mgrp ceph --dir .* config set mgr mgr\/greeter\/word ahoy/);
  await saving.release();
  await see(page.locator('.toast'), /^word is now “ahoy”\.$/);

  dev.type('stop mon.a');
  await see(page.getByRole('banner'), 'Health unknown');
  await fillCommand(page, 'osd set', { key: 'noout' });
  await page.getByLabel(/^Run it (without an assessment|although the assessment is incomplete)/).waitFor();
  await checkLayout(page, 'sidecar-outage');
  assert.deepEqual(page.troubles, []);
});
