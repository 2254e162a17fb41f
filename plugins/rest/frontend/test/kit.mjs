// 'mgrp dev' and a browser, as a newcomer has them. MGRP is the program; CHROMIUM another browser than Debian's.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { promisify } from 'node:util';
import axe from 'axe-core';
import { chromium } from 'playwright-core';

export const MGRP = resolve(process.env.MGRP ?? join(import.meta.dirname, '../../../../artifacts/bin/MgrPlatform.Cli/debug/mgrp'));
const PATIENCE_MS = Number(process.env.PATIENCE_MS ?? 120_000);
const DESKTOP = { width: 1360, height: 800 };
const PHONE = { width: 390, height: 800 };

const GREETER = `
import time
from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option
from mgrp import Column, Counter, Histogram, Response, Table, every, route

SCRIPT = 'sessionStorage.setItem("ran", "yes"); document.cookie = "by=script"'
FILES = {
    'page': ('text/html', f'<p>From the module</p><script>{SCRIPT}</script>'),
    'image': ('image/svg+xml',
              f'<svg xmlns="http://www.w3.org/2000/svg"><text y="20">From the module</text><script>{SCRIPT}</script></svg>'),
    'script': ('text/javascript', SCRIPT),
}

class Module(MgrModule):
    greetings = Counter('greetings_total', 'Greetings', labels=['whom'])
    sizes = Histogram('name_bytes', 'Length of names', buckets=[4, 16], unit='bytes')
    greeted = {}

    MODULE_OPTIONS = [
        Option(name='times', type='int', default=1, min=1, max=5, desc='How often to greet', runtime=True),
        Option(name='word', type='str', default='hello', desc='What to say', runtime=True),
        Option(name='pin', type='str', desc='Opens the guest book', secret=True),
    ]

    @CLIReadCommand('greet')
    def greet(self, whom: str):
        'Greet somebody, in the log too'
        self.log.warning('greeting %s', whom)
        self.greetings.labels(whom=whom).inc()
        self.sizes.observe(len(whom))
        self.greeted[whom] = self.greeted.get(whom, 0) + 1
        return 0, ' '.join([self.get_module_option('word')] * self.get_module_option('times') + [whom]), ''

    @CLIReadCommand('guests')
    def guests(self):
        'List who was greeted'
        columns = [Column('guest'), Column('times', kind='number'), Column('cake', kind='bytes'), Column('share', kind='percent')]
        return Table(columns, [[whom, n, 1536 * n, n / sum(self.greeted.values())] for whom, n in self.greeted.items()])

    @CLIWriteCommand('knock', secret_args=['word'])
    def knock(self, word: str):
        'Raise a health check, or clear it with a word of seven letters'
        check = {'severity': 'error', 'summary': 'Somebody is at the door', 'count': 1, 'detail': ['Somebody is at the door'],
                 'explanation': 'A guest knocked with the <b>wrong</b> word.', 'remedy': 'Knock again.'}
        self.set_health_checks({} if len(word) == 7 else {'VISITOR': check})
        return 0, f'{len(word)} letters', ''

    @every('1h')
    def tidy(self):
        'Forget the guests'
        self.greeted.clear()

    @route('GET', '/files/{name}')
    def file(self, request):
        'A file with a script in it'
        kind, body = FILES[request.params['name']]
        return Response(body=body, headers={'content-type': kind, 'set-cookie': 'by=header; Path=/', 'content-security-policy': ''})

    @CLIWriteCommand('announce')
    def announce(self, text: str):
        'Write to the cluster log, with a command'
        return self.mon_command({'prefix': 'log', 'logtext': [text]})

    @CLIReadCommand('chatter')
    def chatter(self, seconds: int):
        'Log 500 lines a second'
        start = time.monotonic()
        for line in range(500 * seconds):
            self.log.warning('line %d', line)
            time.sleep(max(0, start + line / 500 - time.monotonic()))
        return 0, '', ''
`;

export const launch = () => chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-proxy-server', '--disable-gpu'],
});

export async function startDev(...options) {
  const cwd = mkdtempSync(join(tmpdir(), 'mgrp-console-'));
  const child = spawn(MGRP, ['dev', ...options], { cwd, stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  process.on('exit', () => child.kill());
  let printed = '';
  for await (const line of createInterface({ input: child.stdout, signal: AbortSignal.timeout(120_000) })) {
    if ((printed += `${line}\n`).includes('READY')) break;
  }
  child.stdout.resume();
  const [, address, key] = /console: (\S+).*\n.*log in with (\S+)[^]*READY/.exec(printed) ?? [];
  const mgrp = async (...words) => (await promisify(execFile)(MGRP, words, { cwd })).stdout.trim();
  const dev = {
    address,
    key,
    ceph: (...words) => mgrp('ceph', ...words),
    cwd,
    type: (line) => child.stdin.write(`${line}\n`),
    /** A module with one of everything that the console shows, as a package. */
    async packGreeter(version) {
      mkdirSync(join(cwd, 'greeter'), { recursive: true });
      writeFileSync(join(cwd, 'greeter/module.py'), GREETER);
      const manifest = {
        name: 'greeter', version, description: 'Greets.', language: 'python', held_changes: 'succeed',
        capabilities: { commands: ['log'], health: true }, sandbox: { network: { connect: [443] } },
        pages: [{ title: 'Guest book', command: 'guests', refresh_s: 1 }],
      };
      writeFileSync(join(cwd, 'greeter/plugin.json'), JSON.stringify(manifest));
      await mgrp('module', 'pack', 'greeter', '--no-check'); // Installing it loads it anyway.
      return `greeter-${version}.mgrp`;
    },
    async stop() {
      child.kill();
      await ended;
      rmSync(cwd, { recursive: true });
    },
  };
  if (!key) {
    await dev.stop();
    throw new Error(`mgrp dev names no console:\n${printed}`);
  }
  return dev;
}

/** A sidecar of the dev cluster, with its default modes. Its directory has a space, which a copied command must quote. */
export async function startSidecar(dev, ...options) {
  const directory = join(dev.cwd, 'side car');
  const words = ['sidecar', '--dir', directory, '-c', join(dev.cwd, 'cluster/ceph.conf'), ...options];
  const child = spawn(MGRP, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  process.on('exit', () => child.kill());
  for await (const line of createInterface({ input: child.stdout, signal: AbortSignal.timeout(120_000) })) {
    if (line.includes('READY')) break;
  }
  child.stdout.resume();
  const ceph = (...command) => dev.ceph('--dir', directory, ...command);
  return {
    ceph,
    key: `ada:${await ceph('auth_key_create', 'ada')}`,
    address: JSON.parse(await ceph('mgr', 'services', '-f', 'json')).rest,
    /** Runs a command line as it was copied from the page. */
    async shell(line) {
      return (await promisify(execFile)('bash', ['-c', `mgrp() { "$0" "$@"; }; ${line}`, MGRP])).stdout;
    },
    async stop() {
      child.kill();
      await ended;
    },
  };
}

/** The login page. `page.troubles` gathers exceptions, alerts and requests to other places. */
export async function open(browser, address, settings = {}) {
  const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: DESKTOP, locale: 'en-GB', ...settings });
  page.setDefaultTimeout(PATIENCE_MS);
  page.troubles = [];
  page.on('pageerror', (error) => page.troubles.push(error.stack));
  page.on('dialog', (dialog) => page.troubles.push(dialog.message()));
  page.on('request', (request) => request.url().startsWith(new URL(address).origin) || page.troubles.push(request.url()));
  await page.goto(address);
  return page;
}

export async function logIn(page, key) {
  await page.getByLabel('Key').fill(key);
  await page.keyboard.press('Enter');
  await page.getByRole('banner').or(page.getByRole('alert')).first().waitFor();
}

export const go = (page, hash) => page.evaluate((to) => void (location.hash = to), hash);
const nextFrame = (page) => page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
export const see = (place, text) => place.getByText(text).filter({ visible: true }).first().waitFor();
export const section = (page, name) => page.getByRole('region', { name, exact: true });

/** The cells of a table's visible rows, once it has a row. */
export async function rowsOf(page, name) {
  const rows = page.getByRole('table', { name, exact: true }).locator('.rows > *');
  await rows.first().waitFor();
  return rows.evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent)));
}

/** The choices that a field offers, once it has one. */
export async function choicesOf(place, name) {
  const options = place.locator(`[name=${name}][list] + datalist > option`);
  await options.first().waitFor({ state: 'attached' });
  return options.evaluateAll((all) => all.map((option) => option.value));
}

async function fillForm(page, prefix, values) {
  const form = page.getByRole('form', { name: prefix, exact: true });
  for (const [name, value] of Object.entries(values)) {
    const field = form.locator(`[name=${name}]`);
    const type = await field.evaluate((element) => element.type);
    await (type === 'checkbox' ? field.setChecked(value) : type === 'select-one' ? field.selectOption(value) : field.fill(`${value}`));
  }
  return form;
}

/** Opens a command on the Commands page, fills it in and presses Run. */
export async function fillCommand(page, prefix, values) {
  await go(page, `commands/${prefix.replaceAll(' ', '+')}`);
  await press(await fillForm(page, prefix, values), 'Run');
}

/** Holds back the request that an action causes. Its release returns when the page has had the reply for a frame. */
export async function hold(page, url, action) {
  let onRequest;
  const requested = new Promise((resolve) => (onRequest = resolve));
  await page.route(url, onRequest, { times: 1 });
  await Promise.all([page.waitForRequest(url), action()]);
  const route = await requested;
  return {
    abort: () => route.abort(),
    async release() {
      await route.continue();
      await (await route.request().response()).finished();
      await nextFrame(page);
    },
  };
}

/** Fills in a command's form, runs and confirms it, and returns its error and output. */
export async function submit(page, prefix, values = {}) {
  const form = await fillForm(page, prefix, values);
  await press(form, 'Run');
  if (await form.locator('.badge').innerText() === 'write') await press(page, `Run ${prefix}`);
  const results = form.locator('xpath=following-sibling::*[not(self::dialog)]');
  await results.first().waitFor();
  return (await results.allInnerTexts()).join('\n');
}

async function resize(page, size) {
  await page.setViewportSize(size);
  await nextFrame(page); // Charts and tables adapt to the new width.
}

/** Saves STEM.png and STEM-phone.png. */
export async function shootAtBothWidths(page, stem) {
  await shoot(page, `${stem}.png`);
  await resize(page, PHONE);
  await shoot(page, `${stem}-phone.png`);
  await resize(page, DESKTOP);
}

/** Saves the whole page, or only the window if a dialog or the menu is open. A taller window keeps the navigation at full height. */
export async function shoot(page, path) {
  const size = page.viewportSize();
  const height = await page.evaluate(() => (document.querySelector('dialog, .open') ? innerHeight : document.documentElement.scrollHeight));
  await resize(page, { ...size, height });
  await page.screenshot({ path });
  await resize(page, size);
}

/** The elements that are wider than their box. Terminal output keeps its columns, and an ellipsis is deliberate. */
function findOverflow() {
  const boxes = [...document.querySelectorAll('html, header, nav, dialog, .card, .entry, .grow, .long:not(.text), .blocks, .assessment')];
  return boxes.filter((box) => box.scrollWidth > box.clientWidth + 1).map((box) => `${box.tagName}.${box.className}: ${box.scrollWidth}`);
}

/** A chart or table that has just appeared needs a few frames to measure its box. */
async function lastingOverflow(page) {
  let overflow = await page.evaluate(findOverflow);
  for (let frames = 0; overflow.length > 0 && frames < 20; frames++) {
    await nextFrame(page);
    overflow = await page.evaluate(findOverflow);
  }
  return overflow;
}

/** Asserts that axe-core finds no accessibility problem of any impact. */
async function checkAccessibility(page, name) {
  // The console's content security policy forbids an inline script element.
  if (!await page.evaluate(() => 'axe' in globalThis)) await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run({ preload: false, resultTypes: ['violations'] }));
  const problems = violations.map(({ id, impact, nodes: [node] }) => `${id} (${impact}): ${node.html} ${node.failureSummary}`);
  assert.deepEqual({ name, problems }, { name, problems: [] });
}

/** Runs a check at both widths, and asserts that the page fits and is accessible. SCREENSHOTS names a directory for pictures. */
export async function checkLayout(page, name, check) {
  try {
    for (const size of [DESKTOP, PHONE]) {
      await resize(page, size);
      await check?.(size === PHONE);
      if (process.env.SCREENSHOTS) await shoot(page, join(process.env.SCREENSHOTS, `${name}-${size.width}.png`));
      assert.deepEqual({ name, size, overflow: await lastingOverflow(page) }, { name, size, overflow: [] });
      if (size === DESKTOP || process.env.MGRP_TESTS === 'full') await checkAccessibility(page, `${name}-${size.width}`);
    }
  } finally {
    await page.setViewportSize(DESKTOP);
  }
}

/** Tests a module's page in a cluster of its own. SCREENSHOT names a file for a picture of the page at the end. */
export function testPage(module, { dev: options = [], plugins }, check) {
  test(`the page of ${module}`, async (context) => {
    const dev = await startDev(...options, ...(plugins ? ['--plugin-path', resolve(import.meta.dirname, '../../../..', plugins)] : []));
    context.after(() => dev.stop());
    await dev.ceph('mgr', 'module', 'enable', module);
    const browser = await launch();
    context.after(() => browser.close());
    const page = await open(browser, dev.address);
    try {
      await logIn(page, dev.key);
      await page.locator(`nav [href="#pages/${module}"]`).click();
      await check(page, dev, context);
      await page.getByText('Loading…').or(page.getByRole('alert')).first().waitFor({ state: 'detached' });
    } finally {
      if (process.env.SCREENSHOT) await page.screenshot({ path: process.env.SCREENSHOT, fullPage: true });
      assert.deepEqual(page.troubles, []);
    }
  });
}
