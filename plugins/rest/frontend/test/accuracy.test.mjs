// Colors, verdicts, labels and results describe the cluster as it is. The tests share a page and a cluster, which the later ones damage.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { eventually } from './compare.mjs';
import { checkLayout, fillCommand, go, launch, logIn, MGRP, open, press, rowsOf, section, see, startDev, submit } from './kit.mjs';

const LAB = `
from mgr_module import CLIWriteCommand, MgrModule, Option
from mgrp import JobStep, every, job, mount, route, start_job

class Module(MgrModule):
    MODULE_OPTIONS = [
        Option(name='greeting', type='str', default='hello', runtime=True),
        Option(name='db_password', type='str', runtime=True),
        Option(name='max_tokens', type='int', default=1, runtime=True),
    ]

    @every('1h')
    def tidy(self):
        'Do nothing'

    @route('POST', '/samples')
    def add(self, request):
        'Add a sample'

    @route('DELETE', '/samples', perm='admin')
    def clear(self, request):
        'Delete all samples'

    @mount('/app', openapi='/openapi.json')
    def shop(self):
        'A shop'
        return lambda environ, start_response: []
`;
const JOB = `
    @CLIWriteCommand('lab start')
    def begin(self):
        'Start an experiment'
        start_job('experiment', key='a')
        return 0, '', ''

    @job()
    def experiment(self, job):
        return JobStep.next(after_s=600)
`;
let dev, browser, page, downHost;

const json = async (...words) => JSON.parse(await dev.ceph(...words, '-f', 'json'));
const untilCeph = (words, pattern) => eventually(page, /api/, async () => assert.match(await dev.ceph(...words.split(' ')), pattern));
const dialog = () => page.getByRole('dialog');
const runButton = () => dialog().getByRole('button', { name: 'Run' });
const toast = () => page.locator('.toast');
const option = (name) => page.getByLabel(name, { exact: true });

function packLab(version, code) {
  mkdirSync(join(dev.cwd, 'lab'), { recursive: true });
  writeFileSync(join(dev.cwd, 'lab/module.py'), code);
  writeFileSync(join(dev.cwd, 'lab/plugin.json'), JSON.stringify({ name: 'lab', version, language: 'python', sandbox: {} }));
  execFileSync(MGRP, ['module', 'pack', 'lab', '--no-check'], { cwd: dev.cwd });
  return `lab-${version}.mgrp`;
}

async function edit(module, name, value) {
  await go(page, `modules/${module}`);
  const isChoice = await option(name).evaluate((field) => field.type === 'select-one');
  await (isChoice ? option(name).selectOption(value) : option(name).fill(value));
  await press(page, `Save ${name}`);
}

const alter = (url, change) => page.route(url, async (route) => {
  const reply = await (await route.fetch()).json();
  change(reply);
  await route.fulfill({ json: reply });
});

before(async () => {
  dev = await startDev('--mgrs', '1', '--osds', '24', '--pgs', '512', '--backfill-speed', '0');
  for (const module of ['diagnose', 'preview', 'rebalance']) dev.type(`mgr module enable ${module}`);
  dev.type('config set mon mon_allow_pool_delete true');
  await dev.ceph('module', 'install', '-i', packLab('1.0.0', LAB));
  await dev.ceph('module', 'upgrade', 'lab', '-i', packLab('2.0.0', LAB + JOB), '--watch=0', '--option', 'greeting=hi');
  browser = await launch();
  page = await open(browser, dev.address);
  await logIn(page, dev.key);
});
beforeEach(async () => {
  await go(page, 'osds');
  await page.getByRole('heading', { name: 'OSDs', level: 1 }).waitFor();
});
afterEach(async () => {
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  assert.deepEqual(page.troubles.splice(0), []);
});
after(() => Promise.all([browser?.close(), dev?.stop()]));

test('a value that is invalid is called so, before and after it is saved', async (context) => {
  context.after(() => dev.ceph('config', 'rm', 'mgr', 'mgr/lab/sandbox'));
  const invalid = "mgr/lab/sandbox has an invalid value; expected 'on', 'off' or a JSON object";
  await edit('lab', 'sandbox', 'nonsense');
  await see(dialog(), invalid);
  await press(page, 'Run config set');
  await see(toast().locator('.warn'), invalid);
  await see(page.locator('.option .note'), invalid);
  await checkLayout(page, 'option-ignored');
});

test('a switch and a path are not masked, and the result names what applies', async (context) => {
  context.after(() => dev.ceph('config', 'rm', 'mgr', 'mgr/rest/enable_auth'));
  await edit('rest', 'enable_auth', 'false');
  await see(dialog(), 'ceph config set mgr mgr/rest/enable_auth false');
  await press(page, 'Run config set');
  await see(toast().locator('.warn'), /enable_auth is now “false”[^]*API keys are still required/);
  assert.equal(await option('key_file').getAttribute('type'), 'text');
});

test('the options page and the Commands page mask the same values', async () => {
  for (const [name, value, shown] of [['max_tokens', '4711', '4711'], ['db_password', 'hush', "'***'"]]) {
    const line = `ceph config set mgr mgr/lab/${name} ${shown}`;
    await edit('lab', name, value);
    await see(dialog(), 'Not assessed');
    await see(dialog(), line);
    await press(page, 'Cancel');
    await fillCommand(page, 'config set', { who: 'mgr', name: `mgr/lab/${name}`, value });
    await see(dialog(), 'Not assessed');
    await see(dialog(), line);
    await see(page.getByRole('form', { name: 'config set' }), line);
    await press(page, 'Cancel');
  }
});

test('a change that lifts a sandbox needs an override, on both pages', async () => {
  for (const start of [
    () => edit('lab', 'sandbox', 'off'), () => fillCommand(page, 'config set', { who: 'mgr', name: 'mgr/lab/sandbox', value: 'off' }),
  ]) {
    await start();
    await see(dialog().locator('.verdict.bad'), "Module 'lab' would lose its sandbox");
    assert.equal(await runButton().isDisabled(), true);
    await checkLayout(page, 'confirm-sandbox');
    await dialog().getByRole('checkbox').check();
    assert.equal(await runButton().isDisabled(), false);
    await press(page, 'Cancel');
  }
});

test('the dialog of a rollback shows its dry run', async (context) => {
  context.after(() => dev.ceph('module', 'trust', 'require', 'off'));
  async function expect(text, isRefused) {
    await press(page, 'Roll back to 1.0.0');
    await see(dialog().getByLabel('Assessment'), text);
    assert.deepEqual([await runButton().isDisabled(), await dialog().getByRole('checkbox').count()], [isRefused, 0]);
    await checkLayout(page, `rollback-${isRefused ? 'refused' : 'allowed'}`);
    await press(page, 'Cancel');
  }
  await go(page, 'modules/lab');
  await expect('these options would have their previous values again: greeting', false);
  await dev.ceph('lab', 'start');
  await expect('lab 1.0.0 has no code for', true);
  await dev.ceph('module', 'trust', 'require', 'on');
  await expect('cannot roll back to lab 1.0.0', true);
  assert.equal((await json('module', 'info', 'lab')).version, '2.0.0');
  assert.equal(await dev.ceph('config', 'get', 'mgr', 'mgr/lab/greeting'), 'hi');
});

test('the focus stays with the jobs when a job is cancelled', async () => {
  await dev.ceph('lab', 'start').catch(() => {}); // It may be running already.
  await go(page, 'modules/lab');
  await press(page, 'Cancel experiment/a');
  await press(page, 'Run module job cancel');
  await see(section(page, 'Jobs'), 'cancelled');
  await page.waitForFunction(() => document.activeElement.closest('[aria-label=Jobs]'));
});

test('a route names the key that it needs, and a mounted application has one row', async () => {
  await go(page, 'modules/lab');
  await see(page.getByLabel('Interfaces'), 'A shop');
  const rows = await page.getByLabel('Interfaces').locator('p', { hasText: '/routes/' }).allInnerTexts();
  assert.deepEqual(rows.map((row) => row.replaceAll('/api/v2/module/lab/routes', '')).sort(), [
    '/app/… A shop (reads: read-only key; changes: key with write access) OpenAPI: /app/openapi.json',
    "DELETE /samples Delete all samples (administrator's key)",
    'POST /samples Add a sample (key with write access)',
  ]);
  await checkLayout(page, 'module-routes');
});

test('the filter finds an outdated module', async () => {
  await alter('**/api/v2/module', (modules) => (modules.find(({ name }) => name === 'lab').condition = 'outdated'));
  await go(page, 'modules');
  await see(page, /^outdated$/);
  await page.getByLabel('Filter').fill('outdated');
  assert.deepEqual(await page.getByRole('table').getByRole('link').allInnerTexts(), ['lab']);
});

test('the schedule of a disabled module cannot be run', async () => {
  await go(page, 'modules/lab');
  await page.getByRole('button', { name: 'Run tidy', disabled: false }).waitFor();
  await dev.ceph('mgr', 'module', 'disable', 'lab');
  await page.getByRole('button', { name: 'Run tidy', disabled: true }).waitFor();
});

test('the login page names a key that has expired or was deleted', async (context) => {
  const brief = `brief:${await dev.ceph('auth_key_create', 'brief', '--expires', '1s')}`;
  const other = await open(browser, dev.address);
  context.after(() => other.close());
  await logIn(other, `gone:${await dev.ceph('auth_key_create', 'gone')}`);
  await other.goto(new URL('icon.svg', dev.address).href);
  await dev.ceph('auth_key_delete', 'gone');
  await other.goto(dev.address);
  await see(other, 'Your key is no longer valid.');
  await untilCeph('auth_key_list -f json', /"expired": ?true/);
  await logIn(other, brief);
  await see(other, /Key 'brief' expired at \d{4}/);
});

test('the table view begins with the name, and gives sizes a unit', async () => {
  await fillCommand(page, 'fs status', {});
  await see(section(page, 'Output'), 'POOL');
  await press(page, 'Table');
  const [name, , type, ...sizes] = (await rowsOf(page, 'pools')).at(-1);
  assert.deepEqual([name, type, sizes.map((size) => /^[\d.]+ [KMGT]iB$/.test(size))], ['fsdata', 'data', [true, true]]);
  await checkLayout(page, 'fs-status-units');
});

test('a dry run is not called a change', async () => {
  await fillCommand(page, 'rebalance drain', { names: 'osd.0', dry_run: true });
  assert.equal(await dialog().locator('h2').innerText(), 'Start a dry run?');
});

test('both quotas of a pool are shown whole', async (context) => {
  const size = page.viewportSize();
  context.after(() => page.setViewportSize(size));
  await dev.ceph('osd', 'pool', 'set-quota', 'rbd', 'max_bytes', '900T');
  await dev.ceph('osd', 'pool', 'set-quota', 'rbd', 'max_objects', '900000000');
  await go(page, 'pools');
  const cell = page.getByRole('cell').filter({ hasText: 'objects left' });
  assert.match(await cell.innerText(), /TiB[^]*objects left/);
  await checkLayout(page, 'pools-quotas');
  await page.setViewportSize({ ...size, width: 1280 });
  const isCut = (box) => box.scrollWidth > box.clientWidth || box.offsetHeight > box.parentElement.offsetHeight;
  assert.deepEqual([await cell.evaluate(isCut), await page.getByRole('table').evaluate(isCut)], [false, false]);
});

test("the audit log shows a quota's value, and says which entries the filter covers", async () => {
  await go(page, 'commands/osd+pool+set-quota');
  await submit(page, 'osd pool set-quota', { pool: 'rbd', field: 'max_bytes', val: '800T' });
  await go(page, 'logs');
  await press(page, 'Audit log');
  await page.getByLabel('Filter').fill("sends 'osd pool set-quota'");
  await see(page.getByLabel('Audit log'), 'val=800T');
  await see(page, /The filter covers only the last \d+ entries/);
  await checkLayout(page, 'audit-filter');
});

test("the deletion of a file system's pool is predicted to be refused, unless the file system is removed first", async () => {
  await fillCommand(page, 'osd pool rm', { pool: 'fsdata', pool2: 'fsdata', yes_i_really_really_mean_it: true });
  await see(dialog(), "pool 'fsdata' is in use by CephFS");
  assert.deepEqual([await runButton().isDisabled(), await dialog().getByRole('checkbox').count()], [true, 0]);
  await go(page, 'pages/preview');
  const inbuf = 'ceph fs rm cephfs --yes-i-really-mean-it\nceph osd pool rm fsdata fsdata --yes-i-really-really-mean-it';
  assert.match(await submit(page, 'preview', { inbuf }), /The data of pool 'fsdata' is deleted/);
});

test('a figure that includes the backfill of a deleted pool is labelled so', async () => {
  await dev.ceph('osd', 'pool', 'set', 'rbd-fast', 'crush_rule', (await json('osd', 'pool', 'get', 'rbd', 'crush_rule')).crush_rule);
  await untilCeph('pg stat', /backfill_wait/);
  await fillCommand(page, 'osd pool rm', { pool: 'rbd-fast', pool2: 'rbd-fast', yes_i_really_really_mean_it: true });
  await see(dialog(), 'Fullest OSD');
  assert.match(await dialog().innerText(), /WITHOUT THE CHANGE[^]*Fullest OSD after backfill/);
  await checkLayout(page, 'confirm-deletion');
  await go(page, 'pages/preview');
  const result = await submit(page, 'preview', { inbuf: 'ceph osd pool rm rbd-fast rbd-fast --yes-i-really-really-mean-it' });
  assert.match(result, /WITHOUT THE CHANGE[^]*Fullest OSD after backfill/);
});

test('the diagnosis of a dev cluster has the remaining time of its backfill', async (context) => {
  context.after(async () => {
    dev.type('backfill instant');
    await untilCeph('pg stat', /512 active\+clean/);
    dev.type('backfill 0');
  });
  await dev.ceph('osd', 'set', 'noout');
  dev.type('backfill 100M');
  await untilCeph('status', /recovery:.* objects\/s/);
  await go(page, 'pages/diagnose');
  await see(section(page, 'Findings'), 'is in progress');
  assert.match(await section(page, 'Findings').innerText(), /is in progress, and will take about \d/);
});

test('a verdict is marked as outdated when the cluster changes', async () => {
  const [fullest] = (await json('rebalance', 'usage')).sort((one, other) => other.now - one.now);
  downHost = (await json('osd', 'find', fullest.osd)).crush_location.host;
  await go(page, 'pages/preview');
  const [result, note] = [section(page, 'Result'), page.getByText('This result is outdated')];
  await eventually(page, /api/, async () => {
    assert.match(await submit(page, 'preview', { inbuf: 'ceph osd set noscrub' }), /Verdict: safe/);
    assert.equal(await note.count(), 0);
  });
  dev.type(`stop host ${downHost}`);
  await note.waitFor();
  assert.match(await result.evaluate((card) => getComputedStyle(card.parentElement).filter), /grayscale/);
  await checkLayout(page, 'preview-outdated');
});

test('with a host down, the first screen names it, and says that no I/O is blocked', async () => {
  await dev.ceph('config', 'set', 'global', 'mon_pg_stuck_threshold', '1'); // The stop no longer counts as a restart.
  await untilCeph('diagnose findings', /lost redundancy/);
  await untilCeph('health', /Degraded data/);
  await go(page, 'cluster');
  const finding = section(page, 'Diagnosis').getByRole('listitem').filter({ hasText: `OSD_DOWN ${downHost}` });
  await finding.waitFor();
  await checkLayout(page, 'cluster-host-down', async () => {
    const { y } = await finding.getByText('This blocks no I/O.').boundingBox();
    assert.ok(y + 20 < page.viewportSize().height, `it is at ${y}`);
  });
});

test('with OSDs down, the tiles and the chart of Rebalance have the same fullest OSD', async () => {
  await untilCeph('rebalance usage -f json', /"afterwards": ?null/); // The module caches its last result for a short time.
  await go(page, 'pages/rebalance');
  await see(section(page, 'OSD usage'), '3 down');
  for (const time of ['now', 'afterwards']) {
    const tile = await page.locator('.tile', { hasText: `Fullest OSD ${time}` }).locator('b').innerText();
    const legend = await page.locator('.legend > span', { hasText: new RegExp(`^${time}`, 'i') }).innerText();
    assert.equal(/to ([\d.]+ %)/.exec(legend)[1], tile);
  }
  await checkLayout(page, 'rebalance-down');
});

test('a count of PGs in several pools is not given to one of them', async () => {
  await fillCommand(page, 'osd stop', { ids: [...Array(24).keys()].join(' ') });
  await see(dialog(), /\d+ PGs in 5 pools \(such as '\w+'\)/);
});

test('the worst part of a PG state sets its color', async () => {
  const moods = {
    'active+clean': 'good', 'active+clean+scrubbing+deep': 'good', 'active+clean+remapped': 'warn', 'active+undersized+degraded': 'warn',
    'stale+active+clean': 'bad', 'active+clean+inconsistent': 'bad', 'active+clean+laggy': 'bad', 'active+recovery_unfound': 'bad',
    'undersized+degraded+peered': 'bad', 'clean+premerge+peered': 'bad', 'unknown': 'bad',
  };
  const states = Object.keys(moods).map((name) => ({ state_name: name, count: 7 }));
  await alter('**/cluster/status', ({ pgmap }) => (pgmap.pgs_by_state = states));
  await go(page, 'cluster');
  await see(page, '7 unknown');
  const badges = await page.locator('.badge', { hasText: /^7 / }).evaluateAll((all) => all.map((one) => [one.innerText, one.classList[1]]));
  assert.deepEqual(Object.fromEntries(badges.map(([text, mood]) => [text.slice(2), mood])), moods);
  await checkLayout(page, 'pg-states');
});

test("without monitors, Commands blames them, lists the manager's commands, and recovers soon", async () => {
  dev.type('stop mon.a');
  await go(page, 'commands/module+ls');
  await see(page.getByRole('alert'), 'the monitors did not respond');
  await page.getByRole('form', { name: 'module ls' }).waitFor();
  await checkLayout(page, 'commands-no-monitors');
  dev.type('start mon.a');
  await page.getByPlaceholder(/Search [3-9]\d\d commands/).waitFor({ timeout: 45_000 });
});
