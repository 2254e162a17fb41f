import assert from 'node:assert/strict';
import { choicesOf, go, section, see, submit, testPage } from './kit.mjs';

testPage('rebalance', { dev: ['--osds', '24', '--pgs', '512', '--backfill-speed', '0'] }, async (page, dev) => {
  const usage = async (...flags) => JSON.parse(await dev.ceph('rebalance', 'usage', ...flags, '-f', 'json'));
  await dev.ceph('config', 'set', 'mgr', 'mgr/rebalance/interval', '1');
  await see(section(page, 'OSD usage'), '24 bars');
  await see(page, 'Fullest OSD afterwards');
  const [summary] = await usage('--summary');
  assert.ok(summary.fullest_afterwards < summary.fullest_now);
  await see(page, 'Gain in usable space');
  assert.ok(summary.gain > 0);
  await see(section(page, 'OSD usage'), 'nearfull 85 %');
  assert.ok((await choicesOf(page, 'pool')).includes('rbd'));
  assert.deepEqual(await choicesOf(page, 'class'), JSON.parse(await dev.ceph('osd', 'crush', 'class', 'ls', '-f', 'json')));

  await go(page, 'pages/rebalance/drain');
  assert.ok((await choicesOf(page, 'names')).includes('node-001'));
  assert.match(await submit(page, 'rebalance drain', { names: 'osd.0' }), /the data fits/);
  await see(section(page, 'Drains'), 'Draining osd.0');
  await go(page, 'pages/rebalance');
  await submit(page, 'rebalance start', { continuous: true });

  await see(section(page, 'Jobs'), '2 PGs moving');
  await see(section(page, 'Jobs'), 'waiting for the drain to finish');
  const drained = (await usage()).find(({ osd }) => osd === 'osd.0');
  assert.ok(drained.now > 0.3 && drained.afterwards < 0.01, JSON.stringify(drained));

  // A dev cluster cannot have 10,000 OSDs, so the rows of the real response are repeated.
  await page.route(/^(?!.*summary).*prefix=rebalance.usage/, async (route) => {
    const json = await (await route.fetch()).json();
    const { rows } = json.output;
    json.output.rows = Array.from({ length: 10_000 }, (_, id) => rows[Math.floor(id * rows.length / 10_000)].with(0, `osd.${id}`));
    await route.fulfill({ json });
  });
  await page.reload();
  await see(section(page, 'OSD usage'), '10,000 bars');
  await see(section(page, 'Jobs'), 'Draining osd.0');
});
