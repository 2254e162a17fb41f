// A result reports the state afterwards, and the console offers only what it can do. The last test stops the monitor.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { checkLayout, fillCommand, go, hold, launch, logIn, MGRP, open, press, see, startDev, submit } from './kit.mjs';

const COMMAND = '**/cluster/command';
const LAB = `
from mgr_module import CLIWriteCommand, MgrModule, Option
from mgrp import Job, JobStep, job, start_job

class Module(MgrModule):
    MODULE_OPTIONS = [
        Option(name='greeting', type='str', default='hello', runtime=True),
        Option(name='motto', type='str', runtime=True),
        Option(name='db_password', type='str', runtime=True),
        Option(name='workers', type='int', default=1),
        Option(name='cache', type='size', default=0, runtime=True),
    ]

    def migrate_store(self, from_version):
        self.set_store('format', 'new')

    @CLIWriteCommand('lab start')
    def begin(self, key: str):
        'Start an experiment'
        self.set_store('started', key)
        start_job('experiment', key=key)
        return 0, '', ''

    @job()
    def experiment(self, job: Job) -> JobStep:
        'Never end'
        return JobStep.next(progress=0.5)
`;
let dev, browser, page;

const dialog = () => page.getByRole('dialog');
const toast = () => page.locator('.toast');
const option = (name) => page.getByLabel(name, { exact: true });
const moodOf = async (place) => (await place.locator('.note').getAttribute('class')).replace('note ', '');
const focused = () => page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.textContent.slice(0, 20));

function packLab(version, more = {}) {
  mkdirSync(join(dev.cwd, 'lab'), { recursive: true });
  writeFileSync(join(dev.cwd, 'lab/module.py'), LAB);
  const manifest = { name: 'lab', version, language: 'python', capabilities: { store: ['*'] }, sandbox: {}, ...more };
  writeFileSync(join(dev.cwd, 'lab/plugin.json'), JSON.stringify(manifest));
  execFileSync(MGRP, ['module', 'pack', 'lab', '--no-check'], { cwd: dev.cwd });
  return `lab-${version}.mgrp`;
}

/** Runs the line that a form or the dialog shows, with 'mgrp ceph'. */
async function runLineOf(place) {
  const line = await place.locator('.shell code').innerText();
  return execFileSync('bash', ['-c', `ceph() { "$0" ceph "$@"; }; ${line}`, MGRP], { cwd: dev.cwd, encoding: 'utf8' });
}

async function save(name, value) {
  await option(name).fill(value);
  await press(page, `Save ${name}`);
  await press(page, `Run config ${value ? 'set' : 'rm'}`);
}

before(async () => {
  dev = await startDev('--mgrs', '1');
  await dev.ceph('module', 'install', '-i', packLab('1.0.0'));
  browser = await launch();
});
beforeEach(async () => {
  page = await open(browser, dev.address);
  await page.clock.install();
  await logIn(page, dev.key);
  await go(page, 'modules/lab');
});
afterEach(async () => {
  await page.close();
  assert.deepEqual(page.troubles, []);
});
after(() => Promise.all([browser?.close(), dev?.stop()]));

test('saving or resetting an option names the section whose value applies', async () => {
  const manager = `mgr.${JSON.parse(await dev.ceph('mgr', 'stat')).active_name}`;
  await dev.ceph('config', 'set', manager, 'mgr/lab/greeting', 'own');
  await option('greeting').fill('shared');
  await press(page, 'Save greeting');
  await see(dialog(), `It is overridden for ${manager} (“own”).`);
  await checkLayout(page, 'option-overridden');
  await press(page, 'Run config set');
  await see(toast(), `That value is set for ${manager}. To remove it, run: ceph config rm ${manager} mgr/lab/greeting`);
  assert.deepEqual([await moodOf(toast()), await option('greeting').inputValue()], ['warn', 'own']);
  await checkLayout(page, 'option-result');

  await dev.ceph('config', 'rm', manager, 'mgr/lab/greeting');
  await dev.ceph('config', 'set', 'global', 'mgr/lab/greeting', 'everywhere');
  await save('greeting', '');
  await see(toast(), /greeting is now “everywhere”\.\s+That value is set for global/);
  await dev.ceph('config', 'rm', 'global', 'mgr/lab/greeting');
});

test('an option that needs a reload says so until the module is reloaded', async () => {
  await save('workers', '4');
  await see(toast(), /workers is now “4”\.\s+The module may use the old value until it is reloaded/);
  const note = page.locator('.option .note');
  await see(note, 'until it is reloaded');
  await dev.ceph('module', 'reload', 'lab');
  await note.waitFor({ state: 'detached' });
});

test('removing an option names the value that will apply, and masks text', async () => {
  for (const [name, shared, own, shown] of [['osd_max_backfills', '3', '5', '3'], ['rgw_keystone_admin_password', 'hush', 'b', '***']]) {
    await dev.ceph('config', 'set', 'osd', name, shared);
    await dev.ceph('config', 'set', 'osd.3', name, own);
    await fillCommand(page, 'config rm', { who: 'osd.3', name });
    await see(dialog(), `The value for osd (“${shown}”) will apply.`);
    assert.doesNotMatch(await dialog().innerText(), /default/);
    await press(page, 'Cancel');
  }
});

test('a masked option is not shown in the dialog or in the result', async () => {
  await option('db_password').fill('hush-4711');
  await press(page, 'Save db_password');
  await see(dialog(), "ceph config set mgr mgr/lab/db_password '***'");
  assert.doesNotMatch(await dialog().innerText(), /hush/);
  await press(page, 'Run config set');
  await see(toast(), 'db_password is now “***”.');
  assert.doesNotMatch(await page.locator('body').innerText(), /hush/);
  assert.equal(await dev.ceph('config', 'get', 'mgr', 'mgr/lab/db_password'), 'hush-4711');
});

test('the Commands page hides a password in the line, the dialog and the result, and shows other values', async () => {
  for (const [prefix, values] of [
    ['config set', { who: 'client.rgw', name: 'rgw_keystone_admin_password', value: 'hush-4712' }],
    ['config set', { who: 'mgr', name: 'mgr/lab/db_password', value: 'hush-4712' }],
  ]) {
    await go(page, 'modules/lab');
    await fillCommand(page, prefix, values);
    await see(dialog(), "'***'");
    assert.doesNotMatch(await page.locator('body').innerText(), /hush/);
    await press(page, 'Cancel');
  }
  await fillCommand(page, 'config set', { who: 'osd', name: 'rgw_keystone_token_cache_size', value: '77' });
  await see(dialog(), 'ceph config set osd rgw_keystone_token_cache_size 77');
  await press(page, 'Cancel');
  await go(page, 'commands/config-key+set');
  await page.locator('[name=val]').fill('hush-4712');
  await see(page.locator('.shell'), '--val=***');
});

test('an override with a mask is named after a save, and after config set on the Commands page', async () => {
  const who = `mgr/host:${hostname().split('.')[0]}`;
  await dev.ceph('config', 'set', who, 'mgr/lab/greeting', 'masked');
  await fillCommand(page, 'config set', { who: 'mgr', name: 'mgr/lab/greeting', value: 'yo' });
  await see(dialog(), `Daemons that match ${who}`);
  await press(page, 'Run config set');
  await dialog().waitFor({ state: 'detached' });
  await see(page.locator('.note.warn'), `Daemons that match ${who}`);

  await go(page, 'modules/lab');
  await save('greeting', 'shared');
  await see(toast(), /greeting is now “masked”\.\s+That value is set for mgr\/host:/);
  await dev.ceph('config', 'rm', who, 'mgr/lab/greeting');
});

test('an option keeps its line breaks', async () => {
  await dev.ceph('config', 'set', 'mgr', 'mgr/lab/motto', 'one\ntwo');
  await page.waitForFunction(() => document.getElementById('option-motto')?.value.includes('two'));
  await option('motto').press('Control+End');
  await option('motto').press('!');
  await press(page, 'Save motto');
  await press(page, 'Run config set');
  await toast().locator('.good').waitFor();
  await page.getByRole('button', { name: 'Save motto', disabled: true }).waitFor();
  assert.equal(await dev.ceph('config', 'get', 'mgr', 'mgr/lab/motto'), 'one\ntwo!');
});

test('unsaved text stays when somebody else changes the option', async () => {
  await option('greeting').fill('mine');
  await dev.ceph('config', 'set', 'mgr', 'mgr/lab/greeting', 'theirs');
  await see(page, 'The option has changed to “theirs” since you began to edit it.');
  assert.equal(await option('greeting').inputValue(), 'mine');
  await checkLayout(page, 'option-conflict');
});

test('the focus stays on the button after a save, and in the form after a command', async () => {
  await save('greeting', 'focused');
  await page.getByRole('button', { name: 'Save greeting', disabled: true }).waitFor();
  assert.equal(await focused(), 'Save greeting');
  await go(page, 'commands/lab+start');
  await page.locator('[name=key]').fill('focus');
  await page.keyboard.press('Enter');
  const pending = await hold(page, COMMAND, () => press(page, 'Run lab start'));
  await pending.release();
  assert.equal(await focused(), 'Run');
});

test('a bad size is explained without the name of a C++ function', async () => {
  await save('cache', 'plenty');
  await see(page.getByRole('alert'), 'it is not a size. Enter a whole number with an optional unit');
  assert.doesNotMatch(await toast().innerText(), /strict_/);
});

test('a change has an unknown outcome while its reply is overdue', async () => {
  const overdue = await hold(page, COMMAND, () => save('greeting', 'late'));
  assert.equal(await moodOf(toast()), 'info');
  await page.clock.fastForward(21_000);
  await see(toast(), 'The outcome is unknown');
  assert.equal(await moodOf(toast()), 'warn');
  await overdue.release();
  await see(toast(), 'greeting is now “late”.');
});

test('a change whose reply is lost is not reported as failed', async () => {
  await page.route(COMMAND, async (route) => {
    if (route.request().method() !== 'POST') return route.continue();
    await route.fetch();
    return route.abort();
  });
  await go(page, 'commands/osd+pool+create');
  assert.match(await submit(page, 'osd pool create', { pool: 'lost', pg_num: '1' }), /^The outcome is unknown/);
  assert.match(await dev.ceph('osd', 'pool', 'ls'), /^lost$/m);
  await checkLayout(page, 'outcome-unknown');
  await page.unrouteAll({ behavior: 'wait' });
});

test('a result reports the state of the module, expires, and can be closed', async () => {
  await press(page, 'Disable');
  await press(page, 'Run mgr module disable');
  await see(toast(), 'Module lab is now disabled.');
  await page.clock.fastForward(11_000);
  await toast().waitFor({ state: 'detached' });
  await press(page, 'Enable');
  await press(page, 'Run mgr module enable');
  await see(toast(), 'Module lab is now running.');
  await press(page, 'Close the message');
  assert.equal(await toast().count(), 0);
});

test('a warning is not green', async () => {
  await page.route(COMMAND, (route) => route.fulfill({ json: { stdout: 'lab was reloaded', stderr: 'warning: its data may be wrong' } }));
  await press(page, 'Reload');
  await press(page, 'Run module reload');
  await see(toast(), 'its data may be wrong');
  assert.equal(await moodOf(toast()), 'warn');
});

test("a module's command whose name resembles one of Ceph's is not assessed, and needs no override", async () => {
  await fillCommand(page, 'lab start', { key: 'a' });
  await see(dialog(), 'Not assessed');
  assert.equal(await dialog().getByRole('checkbox').count(), 0);
});

test('the dialog that cancels a job has no second Cancel button', async () => {
  await dev.ceph('lab', 'start', 'b');
  await press(page, 'Cancel experiment/b');
  await dialog().waitFor();
  assert.deepEqual(await dialog().locator('.end button').allInnerTexts(), ['Go back', 'Run module job cancel']);
});

test('only what cannot be undone is headed so', async () => {
  for (const [prefix, values, heading] of [
    ['osd rm-noout', { ids: '1' }, 'Change the cluster?'], ['osd pool rm', { pool: 'rbd' }, 'This cannot be undone'],
  ]) {
    await fillCommand(page, prefix, values);
    assert.equal(await dialog().locator('h2').innerText(), heading);
    await press(page, 'Cancel');
  }
});

test('a command that the monitors would refuse is called so, and has no override', async () => {
  await fillCommand(page, 'osd pool set', { pool: 'nope', var: 'size', val: '2' });
  await see(dialog(), 'Ceph would refuse this');
  await see(dialog().getByLabel('Assessment'), "unrecognized pool 'nope'");
  assert.equal(await dialog().getByRole('checkbox').count(), 0);
  assert.ok(await dialog().getByRole('button', { name: 'Run' }).isDisabled());
  await checkLayout(page, 'confirm-refused');
});

test("a form's line works in a shell, keeps its spaces, and becomes a note if no line can express it", async () => {
  const form = page.locator('form.card[aria-label]');
  await fillCommand(page, 'osd info', { id: 'osd.1' });
  await see(form, 'osd.1');
  assert.match(await runLineOf(form), /^osd\.1 [^\n]*\n$/);
  await fillCommand(page, 'osd pool create', { pool: 'two  spaces' });
  assert.equal(await dialog().locator('.shell code').innerText(), "ceph osd pool create 'two  spaces'");
  await press(page, 'Cancel');
  await go(page, 'commands/log');
  await page.locator('[name=logtext]').fill('-x a,b');
  await see(form, 'No command line can express this');
  await checkLayout(page, 'no-line');
});

test('values that look like options of the CLI are assessed as values', async () => {
  for (const pool of ['-h', '--id=3']) {
    await fillCommand(page, 'osd pool rename', { srcpool: 'rbd', destpool: pool });
    await see(dialog(), "Clients whose caps or configuration name pool 'rbd' lose access");
    await press(page, 'Cancel');
  }
});

test('the error of a long form is in view', async () => {
  await page.setViewportSize({ width: 390, height: 700 });
  await go(page, 'commands/osd+pool+create');
  await page.route(COMMAND, (route) => (
    route.request().method() === 'POST' ? route.fulfill({ status: 400, json: { detail: 'Refused.' } }) : route.continue()));
  await page.locator('[name=pool]').fill('long');
  await page.keyboard.press('Enter');
  await press(page, 'Run osd pool create');
  const { y, height } = await page.getByRole('alert').boundingBox();
  assert.ok(y >= 0 && y + height <= 700, `the error is at ${y}`);
});

test('the search finds tasks, choices, synonyms and pasted lines', async () => {
  await go(page, 'commands');
  await page.getByPlaceholder(/Search \d{3} commands/).waitFor();
  for (const [text, wanted] of Object.entries({
    'remove pool': ['osd pool rm'], 'pool size': ['osd pool get', 'osd pool set'],
    'reboot': ['preview', 'osd set-group', 'osd ok-to-stop'],
    'osd tre': ['osd tree'], '$ sudo ceph -c /etc/ceph/a.conf osd pool set rbd size 2': ['osd pool set'],
    "mgrp ceph --dir '/a b' module job pause lab x": ['module job pause'], 'ceph -s': ['status'],
  })) {
    await page.getByLabel('Search commands').fill(text);
    const found = (await page.locator('a.choice').allInnerTexts()).map((entry) => entry.split('\n')[0]);
    assert.deepEqual({ text, found: found.slice(0, wanted.length) }, { text, found: wanted });
  }
});

test('a rollback that needs a shell shows its line beforehand, and that line works', async () => {
  await dev.ceph('lab', 'start', 'data');
  await dev.ceph('module', 'upgrade', 'lab', '-i', packLab('2.0.0', { store_version: 2 }), '--watch', '0');
  await press(page, 'Roll back to 1.0.0');
  await see(dialog(), /from version 2\.0\.0 to 1\.0\.0.*will lack what it has stored since/);
  assert.deepEqual(await dialog().locator('.end button').allInnerTexts(), ['Close']);
  await checkLayout(page, 'rollback-shell');
  assert.match(await runLineOf(dialog()), /rolled back from 2\.0\.0 to 1\.0\.0/);
  await press(page, 'Close');

  const withHealth = packLab('3.0.0', { capabilities: { store: ['*'], health: true } });
  await dev.ceph('module', 'upgrade', 'lab', '-i', withHealth, '--watch=0', '--grant');
  await dev.ceph('module', 'upgrade', 'lab', '-i', packLab('4.0.0'), '--watch=0');
  await press(page, 'Roll back to 3.0.0');
  await see(dialog(), 'ceph module rollback lab --grant --from=4.0.0');
  assert.match(await runLineOf(dialog()), /rolled back from 4\.0\.0 to 3\.0\.0/);
});

test('the form of a rollback does not offer the flags that it may not use', async () => {
  await go(page, 'commands/module+rollback');
  await page.locator('[name=restore_data]').check();
  await see(page, 'Run the command in a shell.');
  assert.ok(await page.getByRole('button', { name: 'Run', exact: true }).isDisabled());
});

test('a disabled module can be rolled back', async () => {
  await dev.ceph('module', 'install', '-i', await dev.packGreeter('1.0.0'));
  await dev.ceph('module', 'upgrade', 'greeter', '-i', await dev.packGreeter('2.0.0'), '--watch=0');
  await dev.ceph('mgr', 'module', 'disable', 'greeter');
  await go(page, 'modules/greeter');
  await see(page, /^disabled$/);
  await press(page, 'Roll back to 1.0.0');
  await press(page, 'Run module rollback');
  await see(toast(), 'rolled back from 2.0.0 to 1.0.0');
});

test('without monitors, an open confirmation loses its verdict, and a confirmed command has an unknown outcome', async () => {
  await fillCommand(page, 'osd set', { key: 'noout' });
  await see(dialog(), 'Verdict: safe');
  dev.type('stop mon.a');
  await see(page.locator('header'), 'Health unknown');
  assert.doesNotMatch(await dialog().innerText(), /Verdict: safe/);
  await page.getByLabel('Run it without an assessment').check();
  await press(page, 'Run osd set');
  await page.clock.fastForward(21_000);
  await see(page.getByRole('main'), 'The outcome is unknown');
  assert.equal(await page.getByText('Running…').count(), 0);
  await checkLayout(page, 'outcome-overdue');
});
