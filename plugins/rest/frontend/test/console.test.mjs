// The tests that CI runs. They share one browser, and one cluster in which a host is down.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { checkLayout, fillCommand, go, hold, launch, logIn, open, press, rowsOf, section, see, startDev, submit } from './kit.mjs';

const MARKUP = '<img src=x onerror=alert(1)>';
const ASSESSMENT = '**/cluster/assessment';
let dev, browser, page;

const health = (tab = page) => section(tab, 'Cluster health');
const dialog = () => page.getByRole('dialog');
const runButton = () => dialog().getByRole('button', { name: 'Run' });

before(async () => {
  dev = await startDev('--mgrs', '1', '--osds', '24', '--pgs', '256', '--backfill-speed', '0');
  dev.type('stop host node-001');
  for (const module of ['checkup', 'diagnose', 'preview', 'rebalance']) dev.type(`mgr module enable ${module}`);
  await dev.ceph('module', 'install', '-i', await dev.packGreeter('1.0.0'));
  browser = await launch();
  page = await open(browser, dev.address);
});
afterEach(() => assert.deepEqual(page.troubles.splice(0), []));
after(() => Promise.all([browser?.close(), dev?.stop()]));

test('only the key that was printed lets in, and a reload keeps it', async () => {
  await logIn(page, 'console:wrong');
  await see(page, 'This key is not valid.');
  await checkLayout(page, 'login');
  await logIn(page, ` ${dev.key} `);
  await see(page, '21 of 24 up');
  await page.reload();
  await see(page, 'HEALTH_WARN');
});

test('all its files are less than 300 KB, compressed', async () => {
  const files = await page.evaluate(() => Promise.all(performance.getEntriesByType('resource')
    .filter(({ name }) => name.includes('/console/')).map(async ({ name }) => (await fetch(name)).text())));
  assert.ok(files.length >= 2 && gzipSync(files.join()).length < 300_000);
});

test('with a host down, every page shows the health and fits both widths', async () => {
  await see(health(), 'node-001 down');
  await see(health(), 'Degraded data');
  for (const [hash, sign] of Object.entries({
    cluster: 'As of', osds: 'node-001', pools: 'copies', modules: 'rebalance', 'modules/greeter': 'How often to greet',
    'commands/osd+pool+create': 'pg_num', logs: 'OSD_DOWN', 'pages/checkup': 'HDD_NO_FLASH', 'pages/checkup/mutes': 'no rows',
    'pages/diagnose': 'node-001', 'pages/diagnose/scrub-rates': 'LATE', 'pages/preview': 'whole runbook', 'pages/preview/add-hosts': 'like',
    'pages/rebalance': '3 down', 'pages/rebalance/drain': 'Undrain',
  })) {
    await go(page, hash);
    await see(page.getByRole('main'), sign);
    await checkLayout(page, hash.replace(/\W/g, '-'), async () => assert.match(await health().innerText(), /HEALTH_WARN\s+3 OSDs down/));
  }
});

test('problems come before the figures, and link to Diagnose', async () => {
  await go(page, 'cluster');
  const check = page.locator('.check', { hasText: 'OSD_HOST_DOWN' });
  await check.evaluate((details) => void (details.open = true));
  await see(check, 'Open in Diagnose');
  await checkLayout(page, 'cluster', async () => {
    const [problem, figure] = await Promise.all(['.check', '.tile'].map((kind) => page.locator(kind).first().boundingBox()));
    assert.ok(problem.y <= figure.y && problem.x <= figure.x);
  });
  await check.getByText('Open in Diagnose').click();
  await see(section(page, 'Findings'), 'node-001');
});

test("a module's table marks the OSDs that are down", async () => {
  await Promise.all(['osd.1', 'osd.13'].map((osd) => dev.ceph('greet', osd)));
  await go(page, 'pages/greeter');
  assert.deepEqual((await rowsOf(page, 'Guest book')).map(([guest]) => guest).sort(), ['osd.1 down', 'osd.13']);
  await checkLayout(page, 'pages-greeter');
});

test('Preview shows a pasted runbook step by step', async () => {
  await go(page, 'pages/preview');
  await see(page, 'The host on which the runbook runs');
  assert.equal(await page.locator('[name=words]').count(), 0, 'words would replace the runbook');
  await submit(page, 'preview', { inbuf: 'ceph osd set norebalance\nceph osd out 12\nssh node-003 reboot\nceph osd unset norebalance' });
  await see(page.locator('.verdict.bad'), 'Verdict: unsafe');
  assert.deepEqual((await rowsOf(page, 'Steps')).map(([line, verdict]) => [line, verdict === 'unsafe']).slice(0, 3),
    [['1', false], ['2', false], ['3', true]]);
  assert.deepEqual((await rowsOf(page, 'Before and after'))[0].slice(0, 2), ['Inactive PGs', '0']);
  await see(page.getByRole('figure'), 'nearfull 85 %');
  await checkLayout(page, 'preview-runbook');
});

test('a result disappears when its input changes, and a late reply is dropped', async () => {
  const [input, result] = [page.locator('[name=inbuf]'), section(page, 'Result')];
  await go(page, 'pages/preview');
  await checkLayout(page, 'preview-cleared', async () => {
    assert.match(await submit(page, 'preview', { inbuf: 'ceph osd set noscrub' }), /Verdict: safe/);
    await input.fill('ceph osd set pause');
    assert.equal(await result.count(), 0);
  });

  await input.fill('ceph osd set noscrub');
  const late = await hold(page, '**/cluster/command', () => press(page, 'Run'));
  await input.fill('ceph osd set pause');
  await late.release();
  assert.equal(await result.count(), 0);
  assert.match(await submit(page, 'preview'), /Verdict: unsafe/);
});

test('an unsafe change needs an override, which is not the one for a pending assessment', async () => {
  const pending = await hold(page, ASSESSMENT, () => fillCommand(page, 'osd stop', { ids: '9 10 11' }));
  assert.equal(await runButton().isDisabled(), true);
  await page.getByLabel('Run it without waiting').check();
  await pending.release();
  await see(dialog().locator('.verdict.bad'), 'Verdict: unsafe');
  await checkLayout(page, 'confirm-unsafe', async () => {
    assert.match(await dialog().innerText(), /node-001[^]*I\/O stops[^]*Inactive PGs\s+0\s+[1-9]/);
    assert.equal(await runButton().isDisabled(), true);
    await page.getByLabel('Run it although it is unsafe').check();
    assert.equal(await runButton().isDisabled(), false);
    await page.getByLabel('Run it although it is unsafe').uncheck();
  });
  await press(page, 'Cancel');
  assert.match(await dev.ceph('osd', 'stat'), /21 up/);
});

test('an open confirmation follows the cluster, and a failed or incomplete assessment is not safe', async () => {
  await fillCommand(page, 'osd add-noout', { ids: '9' });
  await see(dialog().locator('.verdict.good'), 'Verdict: safe');
  await checkLayout(page, 'confirm-safe');
  assert.equal(await runButton().isDisabled(), false);

  await page.route(ASSESSMENT, (route) => route.fulfill({ status: 503, json: { detail: 'The monitors have no quorum.' } }));
  await dev.ceph('osd', 'set', 'noscrub');
  await see(dialog(), 'The assessment failed');
  assert.doesNotMatch(await dialog().innerText(), /safe/);
  assert.equal(await runButton().isDisabled(), true);
  await checkLayout(page, 'confirm-failed');
  await press(page, 'Cancel');
  await page.unroute(ASSESSMENT);

  await fillCommand(page, 'osd pool rmsnap', { pool: 'rbd', snap: 'old' });
  await page.getByLabel('Run it although the assessment is incomplete').waitFor();
  assert.equal(await runButton().isDisabled(), true);
  await press(page, 'Cancel');
});

test('the line that is assessed names an optional choice that follows an omitted argument', async () => {
  await fillCommand(page, 'osd pool create', { pool: 'named', pg_num: '4', autoscale_mode: 'off' });
  await see(dialog(), 'ceph osd pool create named --pg-num=4 --autoscale-mode=off');
  await see(dialog(), 'Verdict:');
  await press(page, 'Cancel');
});

test('when replies stop, the health becomes unknown and the assessment times out', async (context) => {
  const other = await open(browser, dev.address);
  context.after(() => other.close());
  await other.clock.install();
  await logIn(other, dev.key);
  await see(health(other), 'HEALTH_WARN');
  await hold(other, '**/cluster/status', () => other.clock.fastForward(5000));
  await hold(other, ASSESSMENT, () => fillCommand(other, 'osd pause', {}));
  await other.route(/cluster\/(status|assessment)/, () => {});
  await other.clock.fastForward(16_000);
  await see(health(other), 'Health unknown');
  assert.doesNotMatch(await health(other).innerText(), /HEALTH_|down/);
  await other.clock.fastForward(60_000);
  await see(other.getByRole('dialog'), 'timed out');
  assert.equal(await other.getByRole('button', { name: 'Run osd pause' }).isDisabled(), true);
  await checkLayout(other, 'unknown');
});

test('the navigation holds twenty modules', async () => {
  // Twenty processes would cost too much, so the real list is extended.
  await page.route('**/api/v2/page', async (route) => {
    const json = await (await route.fetch()).json();
    for (let number = Object.keys(json).length + 1; number <= 20; number++) {
      json[`site${number}`] = [{ ...json.greeter[0], title: `Site ${number} capacity report` }];
    }
    await route.fulfill({ json });
  });
  await go(page, 'osds');
  const links = page.locator('nav [href^="#pages/"]');
  await links.nth(19).waitFor();
  await checkLayout(page, 'navigation', async (isPhone) => {
    assert.ok((await page.locator('header').boundingBox()).height < 60);
    if (isPhone) await press(page, 'Menu');
    await links.last().click({ trial: true });
  });
  await page.unrouteAll({ behavior: 'wait' });
});

test('a deletion names the loss, Enter is no yes, and the override runs it', async () => {
  await dev.ceph('config', 'set', 'mon', 'mon_allow_pool_delete', 'true');
  await fillCommand(page, 'osd pool rm', { pool: 'rbd', pool2: 'rbd', yes_i_really_really_mean_it: true });
  await see(dialog(), "The data of pool 'rbd' is deleted.");
  await page.keyboard.press('Enter');
  await page.locator('dialog').waitFor({ state: 'detached' });
  assert.match(await dev.ceph('osd', 'pool', 'ls'), /^rbd$/m);
  await press(page, 'Run');
  await page.getByLabel('Run it although it is unsafe').check();
  await runButton().click();
  await see(page.getByRole('status'), "pool 'rbd'");
  assert.doesNotMatch(await dev.ceph('osd', 'pool', 'ls'), /^rbd$/m);
});

test('a command that needs a shell cannot be run, and disabling rest warns that the console stops', async () => {
  await go(page, 'commands/module+install');
  await see(page, 'Run it in a shell');
  await see(page, 'The checksum that the package must have');
  assert.ok(await page.getByRole('button', { name: 'Run', exact: true }).isDisabled());
  await fillCommand(page, 'mgr module disable', { module: 'rest' });
  await see(dialog(), 'This console and the REST API will stop');
  await page.keyboard.press('Escape');
});

test('a health summary cannot reverse the text after it', async () => {
  await page.route('**/api/v2/cluster/status', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replaceAll('Degraded data', '\u202eDegraded data') });
  });
  await see(health(), '\ufffdDegraded data');
  await page.unrouteAll({ behavior: 'wait' });
});

test('what users write stays text, in the page and in the line for the shell', async () => {
  await fillCommand(page, 'greet', { whom: `</script>${MARKUP}'$HOME` });
  await see(page, `ceph greet '</script>${MARKUP}'\\''$HOME'`);
  await see(page.getByLabel('Output'), `hello </script>${MARKUP}`);
  await go(page, 'modules/greeter');
  await see(page.getByLabel('Log'), `greeting </script>${MARKUP}`);
  await fillCommand(page, 'osd pool create', { pool: MARKUP, pg_num: '4' });
  await press(page, 'Run osd pool create');
  await go(page, 'pools');
  await press(page, MARKUP);
  await page.getByRole('heading', { name: MARKUP }).waitFor();
  assert.equal(await page.locator('main img').count(), 0);
});

test("a module's response runs no script in the console's origin and sets no cookie", async () => {
  const file = (name) => new URL(`../api/v2/module/greeter/routes/files/${name}`, dev.address).href;
  const traces = async () => [await page.evaluate(() => sessionStorage.getItem('ran')), (await page.context().cookies()).length];
  // As behind a proxy that adds the key, and in the tab whose storage holds it.
  await page.setExtraHTTPHeaders({ Authorization: `Bearer ${dev.key}` });
  const bodies = {};
  for (const name of ['page', 'image']) {
    bodies[name] = await (await page.goto(file(name))).text();
    await see(page, 'From the module');
    assert.equal(await page.evaluate(() => origin), 'null');
  }
  await page.goto(dev.address);
  const outcome = await page.evaluate((src) => new Promise((resolve) => document.head.append(
    Object.assign(document.createElement('script'), { src, onload: () => resolve('ran'), onerror: () => resolve('refused') }),
  )), file('script'));
  assert.equal(outcome, 'refused');
  assert.deepEqual(await traces(), [null, 0]);

  // The same page does both when it is served without the protection.
  await page.route(file('page'), (route) => route.fulfill({ contentType: 'text/html', body: bodies.page }), { times: 1 });
  await page.goto(file('page'));
  assert.deepEqual(await traces(), ['yes', 1]);
  await page.setExtraHTTPHeaders({});
  await page.goto(dev.address);
});
