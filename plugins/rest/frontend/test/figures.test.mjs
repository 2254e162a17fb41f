// The console shows a reply whole, and each figure as the CLI has it. The tests share a cluster, which the later ones damage.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { compareOsds, comparePools, eventually } from './compare.mjs';
import { checkLayout, fillCommand, go, launch, logIn, open, press, rowsOf, section, see, startDev, submit } from './kit.mjs';

const FADE = `
from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
from mgrp import JobStep, job, start_job

class Module(MgrModule):
    @CLIWriteCommand('fade start')
    def start(self, osd: int):
        'Start the job'
        start_job('fade', key=str(osd), title=f'Fading osd.{osd} out')
        return 0, '', ''

    @job(cleanup='restore')
    def fade(self, job):
        self.check_mon_command({'prefix': 'osd reweight', 'id': int(job.key), 'weight': 0.5})
        return JobStep.next(message='half way', after_s=600)

    def restore(self, job):
        self.check_mon_command({'prefix': 'osd reweight', 'id': int(job.key), 'weight': 1.0})

    @CLIReadCommand('fade log')
    def write_log(self, word: str, lines: int):
        'Log numbered lines'
        for line in range(lines):
            self.log.warning('%s %d', word, line)
        return 0, '', ''
`;

const plugins = mkdtempSync(join(tmpdir(), 'mgrp-figures-'));
let dev, browser, page;

const json = async (...words) => JSON.parse(await dev.ceph(...words, '-f', 'json'));
const untilCeph = (words, pattern) => eventually(page, /api/, async () => assert.match(await dev.ceph(...words.split(' ')), pattern));
const tile = (title) => page.locator('.tile').filter({ hasText: title }).locator('b');

before(async () => {
  mkdirSync(join(plugins, 'fade'));
  writeFileSync(join(plugins, 'fade/module.py'), FADE);
  const manifest = {
    name: 'fade', version: '0.1.0', language: 'python', capabilities: { commands: ['osd reweight'] }, held_changes: 'succeed',
  };
  writeFileSync(join(plugins, 'fade/plugin.json'), JSON.stringify(manifest));
  dev = await startDev('--demo', '--mgrs', '1', '--backfill-speed', '0', '--plugin-path', plugins);
  for (const module of ['fade', 'preview', 'rebalance']) await dev.ceph('mgr', 'module', 'enable', module);
  browser = await launch();
  page = await open(browser, dev.address);
  await logIn(page, dev.key);
});
afterEach(() => assert.deepEqual(page.troubles.splice(0), []));
after(async () => {
  await Promise.all([browser?.close(), dev?.stop()]);
  rmSync(plugins, { recursive: true });
});

test("the text of 'fs status' is the terminal's table, without color codes", async () => {
  const printed = stripVTControlCharacters(await dev.ceph('fs', 'status')).split('\n');
  await fillCommand(page, 'fs status', {});
  await see(section(page, 'Output'), 'RANK');
  const shown = await section(page, 'Output').locator('.line').allTextContents();
  const pools = (lines) => lines.filter((line) => /POOL|data /.test(line)).map((line) => line.trimEnd().replace(/\d/g, '0'));
  assert.ok(!shown.join().includes('\x1b'), shown.join('\n'));
  assert.ok(pools(printed).length >= 3);
  assert.deepEqual(pools(shown), pools(printed));
  await checkLayout(page, 'fs-status-text');
});

test('the table view has every list and every other value of a reply', async () => {
  const { mdsmap, pools } = await json('fs', 'status');
  await fillCommand(page, 'fs status', {});
  await see(section(page, 'Output'), 'RANK');
  await press(page, 'Table');
  await page.getByRole('cell').first().waitFor();
  const cells = await page.getByRole('cell').allTextContents();
  assert.deepEqual([...mdsmap, ...pools].map(({ name }) => name).filter((name) => !cells.includes(name)), []);
  await checkLayout(page, 'fs-status-table');

  await go(page, 'commands/status');
  await page.getByRole('form', { name: 'status', exact: true }).waitFor();
  await press(page, 'Table');
  await press(page, 'Run');
  await page.getByRole('cell', { name: (await json('fsid')).fsid }).waitFor();
  await page.getByRole('cell', { name: 'active+clean', exact: true }).waitFor();
});

test('the table view keeps 64-bit numbers and mixed lists, and reports a shortened value', async (context) => {
  const stdout = `{"features": 4540138303579357183, "mixed": [{"a": 1}, "loose"], "long": "${'x'.repeat(400)}"}`;
  await page.route(/prefix=fsid/, (route) => route.fulfill({ json: { output: JSON.parse(stdout), stdout, stderr: '' } }));
  context.after(() => page.unrouteAll());
  await fillCommand(page, 'fsid', {});
  await see(section(page, 'Output'), 'features');
  await press(page, 'Table');
  assert.deepEqual((await rowsOf(page, 'Output')).slice(0, 2), [['features', '4540138303579357183'], ['mixed', '[{"a":1},"loose"]']]);
  await see(page, 'Long values are shortened');
});

test('a number in the OSD filter selects that OSD', async () => {
  await go(page, 'osds');
  await page.locator('.osd').first().waitFor();
  for (const [filter, expected] of [['1', ['1']], ['osd.2', ['2']], ['node-001', ['0', '1', '2']]]) {
    await page.getByLabel('Filter').fill(filter);
    await eventually(page, /api/, async () => assert.deepEqual(await page.locator('.osd').allTextContents(), expected));
  }
  await page.getByLabel('Filter').fill('');
});

test('a byte quota does not replace the available space', async () => {
  const { stats } = (await json('df')).pools.find(({ name }) => name === 'rbd-fast');
  await dev.ceph('osd', 'pool', 'set-quota', 'rbd-fast', 'max_bytes', `${stats.stored + 100 * 1024 ** 3}`);
  await comparePools(page, dev.ceph);
  await see(page.getByRole('row', { name: 'rbd-fast' }), /quota: [\d.]+ GiB left/);
});

test('a pool that has reached its object quota is full', async (context) => {
  context.after(() => dev.ceph('osd', 'pool', 'set-quota', 'rbd-fast', 'max_objects', '0'));
  await dev.ceph('osd', 'pool', 'set-quota', 'rbd-fast', 'max_bytes', '0');
  await dev.ceph('osd', 'pool', 'set-quota', 'rbd-fast', 'max_objects', '1000');
  await untilCeph('health detail', /POOL_FULL/);
  await comparePools(page, dev.ceph);
  await see(page.getByRole('row', { name: 'rbd-fast' }), 'quota reached');
  await checkLayout(page, 'pools-full');
});

test('a long pool name has a tooltip', async () => {
  const name = 'tenant-0042.rgw.buckets.data.archive-with-a-very-long-name';
  await dev.ceph('osd', 'pool', 'create', name, '1');
  await go(page, 'pools');
  assert.equal(await page.getByRole('button', { name }).getAttribute('title'), name);
});

/** Sends a command as the console does. */
const post = (command) => page.request.post(new URL('/api/v2/cluster/command', dev.address).href,
  { data: command, headers: { Authorization: `Bearer ${dev.key}` } });

async function auditLines(filter, sign) {
  await go(page, 'logs');
  await press(page, 'Audit log');
  await page.getByLabel('Filter').fill(filter);
  await see(page.getByLabel('Audit log'), sign);
  return (await page.getByLabel('Audit log').locator('.rows > *').allTextContents()).join('\n').replace(/\n +/g, ' ');
}

test('the audit log has the key, the target and a refusal on one line', async () => {
  assert.equal((await post({ prefix: 'osd pool rm', pool: 'rbd-fast' })).ok(), false);
  const lines = await auditLines("key 'console'", 'osd pool rm');
  assert.match(lines, /key 'console' sends 'osd pool rm' pool=rbd-fast$/m);
  await see(page.getByLabel('Audit log'), "'osd pool rm' pool=rbd-fast from key 'console' failed");
  await checkLayout(page, 'audit');
});

test('the audit log spells a name as it was typed', async () => {
  assert.equal((await post({ prefix: 'osd pool create', pool: 'Zoë', pg_num: 1 })).ok(), true);
  const lines = await auditLines('osd pool create', /Zo/);
  assert.match(lines, /"pool": ?"Zoë"/);
  assert.doesNotMatch(lines, /\\u00/i);
});

test('a job that only observed changes nothing when it is cancelled in act mode', async (context) => {
  const weight = async () => (await json('osd', 'dump')).osds[5].weight.toFixed(1);
  context.after(() => dev.ceph('osd', 'reweight', '5', '1'));
  await dev.ceph('osd', 'reweight', '5', '0.8');
  await dev.ceph('module', 'mode', 'fade', 'observe');
  await dev.ceph('fade', 'start', '5');
  await go(page, 'modules/fade');
  await see(page, 'half way');
  await dev.ceph('module', 'mode', 'fade', 'act');
  await page.getByRole('button', { name: /^Cancel/ }).click();
  await page.getByRole('dialog').locator('button.main').click();
  await untilCeph('module job ls fade', /cancelled/);
  assert.equal(await weight(), '0.8');
  await see(page, 'its clean-up was skipped');
});

test('a module whose new code failed to load has a warning, and a reason with the file and line', async (context) => {
  context.after(async () => {
    writeFileSync(join(plugins, 'fade/module.py'), FADE);
    await dev.ceph('module', 'reload', 'fade');
  });
  writeFileSync(join(plugins, 'fade/module.py'), `${FADE}\nundefined_name_at_the_end_of_the_module\n`);
  await assert.rejects(dev.ceph('module', 'reload', 'fade'));
  await go(page, 'modules');
  const row = page.getByRole('row').filter({ hasText: 'still runs its old code' });
  await row.waitFor();
  const isCut = (cell) => cell.scrollWidth > cell.clientWidth || cell.scrollHeight > cell.clientHeight;
  await checkLayout(page, 'modules-outdated', async () => {
    assert.match(await row.locator('.reason').innerText(), /module\.py\D+\d+/);
    const badges = await row.locator('.badge').evaluateAll((all) => all.map((one) => one.className));
    assert.deepEqual({ badges, isCut: await row.locator('.reason').evaluate(isCut) }, { badges: ['badge warn'], isCut: false });
  });
});

test('a rate of a module that has no sample yet is not shown as zero', async (context) => {
  await page.route(/module\/rest\/history/, (route) => route.fulfill({ json: { time: [], series: {} } }));
  context.after(() => page.unrouteAll());
  await go(page, 'modules/rest');
  assert.equal(await tile('Calls per second').innerText(), 'unknown');
});

test("after a failover, a module's log has the lines of the new manager", async () => {
  await go(page, 'modules/fade');
  await dev.ceph('fade', 'log', 'before', '3');
  await see(section(page, 'Log'), 'before 2');
  // The new manager must have logged more lines than the old one by the time that the page asks.
  const paused = Promise.withResolvers();
  await page.route(/fade\/log/, (route) => paused.promise.then(() => route.continue()));
  const epoch = (await json('mgr', 'dump')).epoch;
  await dev.ceph('mgr', 'fail');
  await eventually(page, /api/, async () => {
    const map = await json('mgr', 'dump');
    assert.ok(map.epoch > epoch && map.available);
    await assert.doesNotReject(dev.ceph('fade', 'log', 'after', '200'));
  });
  paused.resolve();
  await see(section(page, 'Log'), 'after 199');
  await page.unrouteAll({ behavior: 'wait' });
  const lines = (await dev.ceph('module', 'logs', 'fade', '500')).split('\n');
  await section(page, 'Log').evaluate((box) => void (box.scrollTop = 0));
  await eventually(page, /api/, async () => {
    assert.equal((await section(page, 'Log').locator('.rows > *').first().textContent()).slice(0, 40), lines[0].slice(0, 40));
  });
});

test('the usable space does not rise before a rebalance has moved data', async (context) => {
  context.after(() => dev.ceph('rebalance', 'stop'));
  await dev.ceph('config', 'set', 'mgr', 'mgr/rebalance/interval', '1');
  await untilCeph('rebalance usage --summary -f json', /"usable_now": ?\d/);
  const [{ usable_now: usable }] = await json('rebalance', 'usage', '--summary');
  await dev.ceph('rebalance', 'start');
  await untilCeph('rebalance status', /[1-9]\d* PGs moving/);
  await untilCeph('rebalance usage --summary -f json', /"moving": ?[1-9]/);
  await go(page, 'pages/rebalance');
  await tile('Moving now').filter({ hasText: /iB/ }).waitFor();
  const shown = await tile('Usable now').innerText();
  assert.ok(Math.abs(parseFloat(shown) - usable / 1024 ** 4) < 0.1, `${shown}, and ${usable / 1024 ** 4} TiB before`);
  assert.doesNotMatch(await dev.ceph('rebalance', 'plan'), /USABLE NOW|FREE NOW/);
});

test('during a backfill, the OSD and pool pages agree with the CLI', async () => {
  await dev.ceph('osd', 'out', '6', '7', '8');
  await untilCeph('pg stat', /[1-9]\d\d active\+remapped\+backfill_wait/);
  await compareOsds(page, dev.ceph);
  await comparePools(page, dev.ceph);
});

test('during a backfill, a projection is not called the state before a change', async () => {
  await go(page, 'pages/preview');
  const preview = await submit(page, 'preview', { inbuf: 'ceph osd reweight 12 0.5' });
  assert.match(preview, /Fullest OSD/);
  assert.doesNotMatch(preview, /\bbefore\b(?! and after)/i);
  assert.match(preview, /WITHOUT THE CHANGE[^]*Fullest OSD after backfill/);
  await checkLayout(page, 'preview-backfill');

  await fillCommand(page, 'osd out', { ids: '12' });
  await see(page.getByRole('dialog'), 'Fullest OSD');
  assert.match(await page.getByRole('dialog').innerText(), /WITHOUT THE CHANGE[^]*Fullest OSD after backfill/);
  await checkLayout(page, 'confirm-backfill');
  await page.keyboard.press('Escape');
});

test('with a host down, the OSD and pool pages agree with the CLI', async () => {
  await page.keyboard.press('Escape');
  dev.type('stop host node-001');
  await untilCeph('osd df', /^ *0 .* 0 +down/m);
  await compareOsds(page, dev.ceph);
  await page.locator('.osd.down').first().click();
  await checkLayout(page, 'osds-down');
  await comparePools(page, dev.ceph);
});

test('the health is unknown 15 s after the monitors have stopped, and the pages are marked as stale', async () => {
  await go(page, 'osds');
  // A change makes the manager ask the monitors, so the status is as new as it can be.
  await dev.ceph('osd', 'set', 'noscrub');
  await section(page, 'Cluster health').getByTitle('noscrub').waitFor();
  dev.type('stop mon.a');
  const stopped = Date.now();
  await section(page, 'Cluster health').getByText('Health unknown').waitFor({ timeout: 60_000 });
  assert.ok(Date.now() - stopped < 18_000, `after ${Date.now() - stopped} ms`);
  for (const hash of ['osds', 'pools']) {
    await go(page, hash);
    await page.getByRole('heading', { name: hash, level: 1 }).waitFor();
    await page.getByRole('alert').waitFor();
    assert.equal(await page.locator('.stale').count(), 1);
  }
});
