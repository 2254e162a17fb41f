// The pages that manage modules and run commands. These tests wait for samples and restarts, so CI leaves them to the full tier.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { checkLayout, fillCommand, go, launch, logIn, open, press, see, startDev, submit } from './kit.mjs';

const MARKUP = '<img src=x onerror=alert(1)>';
let dev, browser, page;

before(async () => {
  dev = await startDev('--mgrs', '1');
  await dev.ceph('module', 'install', '-i', await dev.packGreeter('1.0.0'));
  browser = await launch();
  page = await open(browser, dev.address);
  await logIn(page, dev.key);
});
afterEach(() => assert.deepEqual(page.troubles.splice(0), []));
after(() => Promise.all([browser?.close(), dev?.stop()]));

async function tabTo(place) {
  for (let tabs = 0; !await place.evaluate((element) => element === document.activeElement); tabs++) {
    assert.ok(tabs < 40, `Tab does not reach ${place}`);
    await page.keyboard.press('Tab');
  }
}

test('an OSD that stops is told of, with what to do', async () => {
  dev.type('stop osd.2');
  await see(page, '2 of 3 up');
  await see(page, 'systemctl status ceph-osd@2');
  await go(page, 'osds');
  await page.getByTitle('osd.2: down, in').waitFor();
  dev.type('start osd.2');
  await page.getByTitle('osd.2: up, in').waitFor();
  dev.type('latency osd.1 250');
  await press(page, 'Latency');
  assert.equal(await page.locator('.osd.bad').innerText(), '1');
});

test('a module is reloaded, rolled back, disabled and enabled', async () => {
  const runs = async () => JSON.parse(await dev.ceph('module', 'ls', '-f', 'json')).find(({ name }) => name === 'greeter').runs;
  await dev.ceph('module', 'upgrade', 'greeter', '-i', await dev.packGreeter('2.0.0'), '--watch', '0');
  await go(page, 'modules');
  await page.getByRole('link', { name: 'greeter' }).click();
  const earlier = await runs();
  await press(page, 'Reload');
  await press(page, 'Run module reload');
  await see(page.getByRole('status'), 'greeter');
  assert.equal(await runs(), earlier + 1);
  for (const [button, prefix, sign] of [
    ['Roll back to 1.0.0', 'module rollback', 'python 1.0.0'], ['Disable', 'mgr module disable', /^disabled$/],
    ['Enable', 'mgr module enable', /^running$/],
  ]) {
    await press(page, button);
    await press(page, `Run ${prefix}`);
    await see(page, sign);
  }
});

test("a module's page shows what it may do and what it did, and switches its mode", async () => {
  await go(page, 'modules/greeter');
  await see(page, 'Greets.');
  for (const fact of ['the package is not signed', 'Sends log', /enforced \(/, 'May connect to port 443']) {
    await see(page.getByLabel('Trust'), fact);
  }
  await see(page, 'The module has sent no changing commands.');
  for (const [mode, result] of [['observe', 'observed'], ['act', 'ok']]) {
    await press(page, `Switch to ${mode}`);
    await press(page, 'Run module mode');
    await see(page.getByRole('status'), `is in ${mode} mode`);
    await dev.ceph('announce', `in ${mode} mode ${MARKUP}`);
    const row = page.getByRole('table', { name: 'Actions' }).getByRole('row').nth(1).filter({ hasText: `in ${mode} mode ${MARKUP}` });
    await row.getByText(result, { exact: true }).waitFor();
    await see(row, "command 'announce' by client.admin");
  }
  const log = await dev.ceph('log', 'last', '100');
  assert.match(log, /in act mode/);
  assert.doesNotMatch(log, /in observe mode/);
});

test('an option is set within its limits', async () => {
  await go(page, 'modules/greeter');
  await see(page, 'How often to greet (int, min 1, max 5)');
  const field = page.getByLabel('times', { exact: true });
  await field.fill('6');
  assert.equal(await field.evaluate((input) => input.validity.rangeOverflow), true);
  await field.fill('2');
  await press(page, 'Save times');
  await press(page, 'Run config set');
  await page.getByRole('button', { name: 'Save times', disabled: true }).waitFor();
  assert.equal(await dev.ceph('config', 'get', 'mgr', 'mgr/greeter/times'), '2');
});

test('a command is found, run and read by keyboard alone', async () => {
  await tabTo(page.getByRole('link', { name: 'Commands' }));
  await page.keyboard.press('Enter');
  await tabTo(page.getByPlaceholder(/Search \d{3} commands/));
  await page.keyboard.type('ceph osd tree\n');
  await see(page, 'ceph osd tree');
  await page.keyboard.press('Enter');
  await see(page.getByLabel('Output'), 'root default');
  await tabTo(page.getByRole('button', { name: 'Table' }));
  await page.keyboard.press('Space');
  await page.getByRole('cell', { name: 'osd.1' }).waitFor();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Space');
  await see(page.getByLabel('Output'), '"nodes": [');
});

test("a module's page plots its metrics, shows its table live and runs its schedule", async () => {
  await dev.ceph('greet', MARKUP);
  await page.getByRole('navigation').getByRole('link', { name: 'Guest book' }).click();
  const table = page.getByRole('table', { name: 'Guest book' });
  await see(table, MARKUP);
  await dev.ceph('greet', 'ada');
  await dev.ceph('greet', 'ada');
  await see(table, '3 KiB');
  await press(page, 'TIMES');
  await press(page, 'TIMES ▲');
  assert.deepEqual(await table.getByRole('row').nth(1).getByRole('cell').allInnerTexts(), ['ada', '2', '3 KiB', '66.7 %']);
  assert.equal(await page.locator('main img').count(), 0);
  await page.getByRole('link', { name: 'Manage module greeter' }).click();
  const plot = page.getByLabel('Metric greetings_total');
  await plot.locator('canvas').waitFor();
  await see(plot, '3 in total');
  await plot.locator('.u-series').filter({ hasText: 'whom=ada' }).getByText(/\d\/s$/).waitFor();
  assert.equal(await page.locator('main img').count(), 0);
  await see(page.getByLabel('Interfaces'), 'GET /api/v2/module/greeter/routes/files/{name}');
  await see(page.getByLabel('Schedules'), 'every 1h');
  for (const [action, sign] of [['Run', /\([\d.]+ m?s\)/], ['Pause', /^paused$/], ['Resume', /^waiting$/]]) {
    await press(page, `${action} tidy`);
    await press(page, `Run module schedule ${action.toLowerCase()}`);
    await see(page, sign);
  }
  await page.getByLabel('Interfaces').getByRole('link', { name: 'Guest book' }).click();
  await see(page, 'The table has no rows.');
});

test("a secret is never shown, and a module's check comes first, with its own advice", async () => {
  await go(page, 'modules/greeter');
  const seen = [];
  const note = (request) => seen.push(request.url());
  page.on('request', note);
  writeFileSync(join(dev.cwd, 'pin'), 'hush-4711');
  await dev.ceph('module', 'secret', 'set', 'greeter', 'pin', '-i', 'pin');
  await dev.ceph('osd', 'set', 'noout');
  await see(page, 'secret, set');
  seen.push(await page.content());
  await fillCommand(page, 'knock', { word: 'hush-0815' });
  await see(page.getByRole('dialog'), "ceph knock '***'");
  assert.equal(await page.locator('[name=word]').getAttribute('type'), 'password');
  seen.push(await page.locator('body').innerText());
  await press(page, 'Run knock');
  await see(page.getByLabel('Output'), '9 letters');

  await go(page, 'cluster');
  await see(page, 'ceph osd stat');
  await see(page, 'A guest knocked with the <b>wrong</b> word.');
  const first = await page.locator('.check').first().innerText();
  assert.match(first, /VISITOR[^]*Remedy: Knock again\./);
  assert.equal(first.match(/at the door/g).length, 1);
  await page.getByLabel('Throughput').locator('canvas').waitFor();

  await go(page, 'logs');
  await see(page.getByLabel('Cluster log'), 'noout flag(s) set');
  await press(page, 'Audit log');
  await page.getByLabel('Filter').fill('knock');
  await see(page.getByLabel('Audit log'), "sends 'knock'");
  seen.push(await page.content());
  page.off('request', note);
  assert.doesNotMatch(seen.join(), /hush-/);
  await dev.ceph('knock', 'welcome');
  await dev.ceph('osd', 'unset', 'noout');
});

test('a change that is confirmed is sent, however soon the page is left', async () => {
  await fillCommand(page, 'osd pool create', { pool: 'hasty', pg_num: '1' });
  await page.getByRole('button', { name: 'Run osd pool create', disabled: false }).evaluate((button) => {
    button.click();
    location.hash = 'pools';
    dispatchEvent(new Event('hashchange')); // Before the browser's next frame.
  });
  await page.getByRole('button', { name: 'hasty' }).waitFor();
});

test('a list is left while it scrolls', async () => {
  await go(page, 'commands');
  const list = page.getByRole('region', { name: 'Commands' });
  await list.getByRole('link').first().waitFor();
  const scrolled = await list.evaluate(async (box) => {
    box.scrollTop = 500;
    const { scrollTop } = box;
    location.hash = 'pools';
    dispatchEvent(new Event('hashchange'));
    // A browser tells of scrolling with its next frame, also to an element that has left the page by then.
    await new Promise((resolve) => requestAnimationFrame(resolve));
    return scrollTop;
  });
  await page.getByRole('heading', { name: 'Pools' }).waitFor();
  assert.equal(scrolled, 500);
  assert.deepEqual(page.troubles, []);
});

test('a read-only key sees all pages, on a phone and in the dark, until it is deleted', async () => {
  await dev.ceph('mgr', 'module', 'enable', 'preview');
  await press(page, 'Log out');
  await page.setViewportSize({ width: 360, height: 740 });
  await page.emulateMedia({ colorScheme: 'dark' });
  await logIn(page, `guest:${await dev.ceph('auth_key_create', 'guest', '--read-only')}`);
  for (const [hash, sign] of Object.entries({
    cluster: 'placement groups', osds: /^2$/, pools: 'copies', modules: 'greeter',
    logs: 'The logs require a full API key.', 'pages/greeter': 'The table has no rows.',
    'commands/osd+out': 'This command requires a full API key.', 'modules/greeter': 'How often to greet',
  })) {
    await go(page, hash);
    await see(page.getByRole('main'), sign);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, hash);
  }
  assert.equal(await page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor), 'rgb(17, 21, 27)');
  assert.equal(await page.getByRole('button', { name: 'Reload' }).isDisabled(), true);
  assert.equal(await page.getByRole('button', { name: 'Switch to observe' }).isDisabled(), true);
  await see(page, 'The action log requires a full API key.');
  await go(page, 'pages/preview');
  assert.match(await submit(page, 'preview', { inbuf: 'ceph osd pause' }), /Verdict: unsafe/);
  await checkLayout(page, 'preview-dark');
  await dev.ceph('auth_key_delete', 'guest');
  await see(page, /Your key is no longer valid/);
  await page.getByLabel('Key', { exact: true }).fill(`team:${await dev.ceph('auth_key_create', 'team', '--admin-of', 'greeter')}`);
  await page.getByRole('button', { name: 'Log in' }).click();
  await see(page, /This key is only for the API of module 'greeter'/);
});
