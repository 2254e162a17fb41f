import assert from 'node:assert/strict';
import { choicesOf, go, logIn, open, press, rowsOf, section, see, submit, testPage } from './kit.mjs';

const MARKUP = '<img src=x onerror=alert(1)>';

testPage('planner', { plugins: 'plugins/rest/frontend/test/planner' }, async (page, dev, context) => {
  const usage = section(page, 'OSD usage');
  const summary = section(page, 'planner summary');
  const job = (host) => section(page, 'Jobs').getByRole('listitem').filter({ hasText: host });
  async function control(action, host, status) {
    await press(page, `${action} drain/${host}`);
    await press(page, `Run module job ${action.toLowerCase()}`);
    await see(job(host).locator('.badge'), status);
  }
  const barCounts = (selector) => usage.locator(selector)
    .evaluateAll((paths) => paths.map((path) => path.getAttribute('d').split('M').length - 1));

  await context.test('a thousand OSDs have a bar each, and unknown is not zero', async () => {
    await see(usage, '40 % to 90 %, 1 unknown');
    assert.deepEqual([await barCounts('path[fill]'), await barCounts('.unknown')], [[999, 999], [1, 1]]);
    assert.equal(await usage.locator('.unknown').first().evaluate((path) => path.getBBox().width), 0, 'unknown is a line, and not a bar');
    const [before, after] = await usage.locator('path[fill]').evaluateAll((paths) => paths.map((path) => path.getBBox().height));
    assert.equal((0.9 * after / before).toFixed(2), '0.61', 'both panels have the same scale');
    assert.deepEqual(await summary.locator('b').allInnerTexts(), ['412 TiB', '688 TiB', '–', 'none']);
    await see(section(page, 'Usable space'), '412 TiB');
    await usage.getByLabel('Order').selectOption('Sort by BEFORE');
    await usage.getByRole('figure').press('Home');
    await see(usage, 'osd.999 · BEFORE 90 % · AFTER 60 %');
    await usage.getByRole('figure').press('End');
    await see(usage, 'osd.1 · BEFORE unknown');
  });

  await context.test('inputs are in the URL, and a failing command affects only its section', async () => {
    await page.getByLabel('Inputs').getByLabel('osds').fill('24');
    await press(page, 'Show');
    await see(usage, '24 bars');
    assert.equal(new URL(page.url()).hash, '#pages/planner?osds=24');
    await page.reload();
    await see(usage, '24 bars');
    await go(page, 'pages/planner?osds=0');
    await see(usage.getByRole('alert'), 'too few OSDs');
    await see(section(page, 'Usable space'), '412 TiB');
    assert.equal(await usage.locator('svg').count(), 0);
  });

  await context.test('a changing command runs only when confirmed, and refreshes the page', async () => {
    await go(page, 'pages/planner?host=linked');
    await see(usage, '1,000 bars');
    assert.equal(await page.locator('[name=host]').inputValue(), '');
    await page.locator('[name=host]').fill('wrong');
    await press(page, 'Run');
    await see(page.getByRole('dialog'), 'ceph planner start wrong --gentle');
    await press(page, 'Cancel');
    assert.match(await dev.ceph('planner', 'summary'), /none/);
    assert.equal(await submit(page, 'planner start', { host: 'node-001' }), 'Draining node-001 gently.');
    await see(summary, 'node-001');
  });

  await context.test('a job shows its progress and is paused', async () => {
    await see(job('node-001'), '112 PGs left');
    assert.equal(await job('node-001').getByRole('progressbar').getAttribute('aria-valuenow'), '40');
    await control('Pause', 'node-001', 'paused');
  });

  await context.test('a section waits for a required input, and text from the module stays text', async () => {
    await page.getByRole('link', { name: 'Host details' }).click();
    await see(section(page, 'Findings'), 'Enter host above.');
    await go(page, `pages/planner/host-details?host=${encodeURIComponent(MARKUP)}`);
    await see(section(page, 'Findings').locator('.bad'), `if ${MARKUP} fails`);
    await see(page.getByRole('form', { name: 'planner start' }), `ceph planner start '${MARKUP}'`);
    assert.deepEqual(await rowsOf(page, 'OSDs'), [['osd.0', '60 %'], ['osd.1', '–'], ['osd.2', '60 %']]);
    await see(section(page, 'Metric starts_total'), '1 in total');
    assert.equal(await page.locator('main img').count(), 0);
  });

  await context.test('a reply has several titled tables, and a total that stays last and has no threshold', async () => {
    await go(page, 'pages/planner/costs');
    const costs = section(page, 'Costs');
    assert.deepEqual(await rowsOf(page, 'Racks'), [['r1', '1,234.57'], ['r2', '20.00'], ['Total', '1,254.57']]);
    assert.deepEqual(await costs.locator('h3').allInnerTexts(), ['Racks', 'spares']);
    assert.equal(await costs.locator('.marked').count(), 0);
    await press(costs, 'COST');
    await see(costs, '▲');
    assert.deepEqual((await rowsOf(page, 'Racks')).map(([rack]) => rack), ['r2', 'r1', 'Total']);
    assert.deepEqual(await section(page, 'Stock').locator('b').allInnerTexts(), ['3']);
  });

  await context.test('mistakes in a page are named, and sections share a call', async () => {
    let calls = 0;
    page.on('request', (request) => (calls += Number(request.url().includes('?format=table-json&prefix=planner+usage'))));
    await page.getByRole('link', { name: 'Mistakes' }).click();
    for (const text of ["the column 'later'", 'needs a numeric column', "must have the kind 'time'", "no metric named 'stops_total'"]) {
      await see(page, text);
    }
    await see(page, "the column 'soon'");
    await see(page, '<img src=x>');
    assert.equal(calls, 1);
  });

  await context.test('old data is marked while the manager is unreachable', async () => {
    await go(page, 'pages/planner/host-details');
    await rowsOf(page, 'OSDs');
    await page.context().setOffline(true);
    await see(section(page, 'OSDs'), 'The data below is from');
    await page.context().setOffline(false);
    await page.getByRole('alert').first().waitFor({ state: 'detached' });
  });

  await context.test('a command that fails shows its output with its error', async () => {
    await go(page, 'pages/planner?osds=2');
    await see(usage.getByRole('alert'), /^osd.1 did not respond$/);
    await see(usage, 'osd.0 is 40% full');
    assert.equal(await usage.locator('.stale').count(), 0);
  });

  await context.test('an open page continues after a reload of the module and a failover', async () => {
    await go(page, 'pages/planner');
    await see(usage, '1,000 bars');
    await page.locator('[name=host]').fill('node-002');
    await dev.ceph('module', 'reload', 'planner');
    assert.equal(await submit(page, 'planner start'), 'Draining node-002 gently.');
    const active = async () => JSON.parse(await dev.ceph('mgr', 'stat')).active_name;
    const former = await active();
    await dev.ceph('mgr', 'fail');
    await page.waitForResponse(async (response) => response.url().endsWith('/module') && response.ok()
      && (await response.json()).some(({ name, state, runs }) => name === 'planner' && state === 'running' && runs === 1));
    assert.notEqual(await active(), former);
    await page.waitForResponse((response) => response.url().endsWith('/page') && response.ok());
    assert.equal(await submit(page, 'planner start', { host: 'node-003' }), 'Draining node-003 gently.');
    await see(summary, 'node-003');
    await control('Resume', 'node-001', 'running');
  });

  await context.test('the first page shows the state of each job, and links to it', async () => {
    await control('Pause', 'node-003', 'paused');
    await go(page, 'cluster');
    await see(page, 'Raw space used');
    await see(job('node-003'), 'paused');
    assert.deepEqual(await section(page, 'Jobs').locator('.badge').allInnerTexts(), ['blocked', 'paused', 'running']);
    await see(job('node-002'), 'no room for <b>1.2f</b>');
    await see(job('node-001'), '40 %');
    assert.deepEqual([await job('node-001').locator('.halted').count(), await job('node-003').locator('.halted').count()], [0, 1]);
    await job('node-002').getByRole('link').click();
    await see(usage, '1,000 bars');
  });

  await context.test('on the first page, a failing or waiting job does not look like a running one', async () => {
    const classOf = (host) => job(host).getAttribute('class');
    await dev.ceph('planner', 'start', 'node-005');
    await go(page, 'cluster');
    await see(page, 'Raw space used');
    await see(job('node-005').locator('.badge'), 'failing');
    await see(job('node-005'), 'cannot reach <b>node-005</b>');
    await see(job('node-005'), 'no progress reported');
    assert.deepEqual([await classOf('node-005'), await classOf('node-001')], ['entry brief bad', 'entry brief info']);
    assert.deepEqual((await section(page, 'Jobs').locator('.badge').allInnerTexts()).slice(2), ['paused', 'running']);

    await dev.ceph('module', 'mode', 'planner', 'observe');
    await see(job('node-001').locator('.badge'), 'waiting');
    await see(job('node-001'), 'waiting for act mode');
    assert.equal(await classOf('node-001'), 'entry brief warn');
    assert.equal(await job('node-001').locator('.halted').count(), 1);
    await dev.ceph('module', 'mode', 'planner', 'act');
    await see(job('node-001').locator('.badge'), 'running');
  });

  await context.test('before any OSD has reported, no usage is shown as zero', async () => {
    const columns = [{ key: 'osd' }, { key: 'before', kind: 'percent' }, { key: 'after', kind: 'percent' }];
    const rows = [['osd.0', null, null], ['osd.1', null, null]];
    const status = await page.waitForResponse('**/cluster/status').then((response) => response.json());
    Object.assign(status.pgmap, { bytes_used: 0, bytes_total: 0 });
    await page.route('**/cluster/status', (route) => route.fulfill({ json: status }));
    await page.route(/prefix=planner\+usage/, (route) => route.fulfill({ json: { output: { columns, rows }, stdout: '', stderr: '' } }));
    await page.route('**/osd_usage', (route) => route.fulfill({ json: [{ rack: '', host: 'a', osds: [[0, true, true, null, 0, 0]] }] }));
    try {
      await page.reload();
      const rawSpace = page.locator('.tile').filter({ hasText: 'Raw space used' });
      assert.equal(await rawSpace.locator('b').innerText(), 'unknown');
      assert.equal(await rawSpace.locator('.meter').count(), 0);

      await go(page, 'osds');
      await press(page, 'Usage');
      assert.equal((await page.getByTitle('osd.0: up, in, usage unknown').getAttribute('class')).trim(), 'osd');

      await go(page, 'pages/planner');
      await see(usage, '2 unknown');
      assert.deepEqual(await usage.locator('.legend .faint').allInnerTexts(), ['2 unknown (dotted)', '2 unknown (dotted)']);
      assert.deepEqual([await barCounts('path[fill]'), await barCounts('.unknown')], [[0, 0], [2, 2]]);
    } finally {
      await page.unrouteAll();
      await go(page, 'pages/planner');
      await page.reload();
    }
  });

  await context.test('choices that fail or never arrive are reported, delay no other field, and return', async (subtest) => {
    const other = await open(page.context().browser(), dev.address);
    subtest.after(() => other.close());
    await other.clock.install();
    await logIn(other, dev.key);
    const inputs = other.getByLabel('Inputs');
    const problem = inputs.getByText('The choices are not available.');
    const classes = /prefix=osd\+crush\+class\+ls/;

    await other.route(classes, () => {}); // Without a quorum, a monitor command gets no reply.
    await go(other, 'pages/planner/choices');
    assert.equal((await choicesOf(inputs, 'host')).length, 4);
    assert.equal(await problem.count(), 0);
    await other.clock.fastForward(21_000);
    await problem.waitFor();

    await other.route(classes, (route) => route.fulfill({ status: 503, json: { detail: 'no quorum' } }));
    await other.clock.fastForward(60_000);
    await inputs.getByTitle('no quorum').waitFor();
    await inputs.locator('[name=device_class]').fill('nvme');

    await other.unroute(classes);
    await other.clock.fastForward(60_000);
    assert.deepEqual(await choicesOf(inputs, 'device_class'), JSON.parse(await dev.ceph('osd', 'crush', 'class', 'ls', '-f', 'json')));
    assert.equal(await problem.count(), 0);
    assert.equal(await inputs.locator('[name=device_class]').inputValue(), 'nvme');
    assert.deepEqual(other.troubles, []);
  });

  await context.test("thresholds follow the cluster's ratio, and an unknown value or ratio is named", async () => {
    await dev.ceph('config', 'set', 'mgr', 'mgr/planner/new_host', '<img src=x>');
    await see(usage.locator('.limit'), 'nearfull 85 %');
    await see(usage.locator('.legend'), '1 nearfull');
    await dev.ceph('osd', 'set-nearfull-ratio', '0.55');
    await see(usage.locator('.limit'), 'nearfull 55 %');
    await see(usage.locator('.legend'), '999 nearfull');
    await dev.ceph('osd', 'set-nearfull-ratio', '0.85');
    await go(page, 'pages/planner/forecast');
    const marks = section(page, 'Hosts').getByRole('img');
    await marks.and(page.getByLabel('warning')).waitFor();
    assert.deepEqual(await marks.evaluateAll((all) => all.map((mark) => mark.ariaLabel + mark.parentNode.textContent)),
      ['warning60 %', 'nearfull92 %']);
    assert.deepEqual((await rowsOf(page, 'Hosts'))[3].slice(0, 2), ['<img src=x>', 'unknown']);
    await page.route('**/full_ratios', (route) => route.fulfill({ json: { nearfull: null, full: null } }));
    await page.reload();
    await see(section(page, 'Hosts'), 'nearfull ratio is unknown');
    await page.unroute('**/full_ratios');
  });

  await context.test('fields offer choices, and rows set an input or run a command', async () => {
    const hosts = section(page, 'Hosts');
    assert.deepEqual(await choicesOf(page.getByLabel('Inputs'), 'host'), (await rowsOf(page, 'Hosts')).map(([host]) => host));
    await hosts.getByRole('button', { name: 'Select' }).last().click();
    await see(section(page, 'Findings'), 'if <img src=x> fails');
    await hosts.getByRole('button', { name: 'Drain' }).first().click();
    await see(page.getByRole('dialog'), 'ceph planner start storage-rack1-01');
    await press(page, 'Run planner start');
    await see(hosts, 'Draining storage-rack1-01.');
    await see(section(page, 'Jobs'), 'The module has no fill job.');
    assert.equal(await page.locator('main img').count(), 0);
  });

  await context.test('an axis has round durations, and only a metric has a time range', async () => {
    await see(section(page, 'Time until full').locator('svg'), /^6 y$/);
    await section(page, 'Metric starts_total').getByLabel('Time range').waitFor();
    assert.equal(await page.getByLabel('Time range').count(), 1);
  });

  await context.test('the administration page has the jobs too, and no bar for unknown progress', async () => {
    await go(page, 'modules/planner');
    await see(page, 'Sample data');
    await see(job('node-002'), 'no room for <b>1.2f</b>');
    assert.equal(await job('node-002').getByRole('progressbar').count(), 0);
    await control('Cancel', 'node-002', 'cancelled');
    assert.equal(await job('node-002').getByRole('button').count(), 0);
  });

  await context.test('a failed job shows its reason until it is cancelled', async () => {
    await dev.ceph('planner', 'start', 'node-006');
    await see(job('node-006'), 'node-006 has no OSDs');
    assert.equal(await job('node-006').locator('.badge').innerText(), 'failed');
    assert.equal(await job('node-006').getAttribute('class'), 'entry bad');
    await control('Cancel', 'node-006', 'cancelled');
  });

  await context.test('the navigation entry exists only while the module is enabled', async () => {
    await go(page, 'pages/planner');
    await dev.ceph('mgr', 'module', 'disable', 'planner');
    await see(page, 'Module planner is not running');
    assert.equal(await page.getByRole('navigation').getByText('Planner').count(), 0);
    await dev.ceph('mgr', 'module', 'enable', 'planner');
    await see(usage, '1,000 bars');
  });

  await context.test('a read-only key sees the page on a phone, and cannot change anything', async () => {
    await press(page, 'Log out');
    await page.setViewportSize({ width: 360, height: 740 });
    await logIn(page, `guest:${await dev.ceph('auth_key_create', 'guest', '--read-only')}`);
    await see(usage, '1 unknown');
    for (const name of ['Run', 'Pause drain/node-001']) {
      assert.equal(await page.getByRole('button', { name }).isDisabled(), true);
    }
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
    await go(page, 'pages/planner/forecast');
    await see(section(page, 'Time until full'), '4 bars');
    await section(page, 'Time until full').locator('.label').nth(3).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Drain' }).first().isDisabled(), true);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  });
});
