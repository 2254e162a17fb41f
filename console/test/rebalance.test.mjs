import assert from 'node:assert/strict';
import { section, see, submit, testPage } from './kit.mjs';

testPage('rebalance', { dev: ['--osds', '24', '--pgs', '512', '--backfill-speed', '0'] }, async (page, dev) => {
  const usage = async (...flags) => JSON.parse(await dev.ceph('rebalance', 'usage', ...flags, '-f', 'json'));
  await dev.ceph('config', 'set', 'mgr', 'mgr/rebalance/interval', '1');
  await see(section(page, 'OSD usage'), '24 bars');
  await see(page, 'Fullest OSD afterwards');
  const [summary] = await usage('--summary');
  assert.ok(summary.fullest_afterwards < summary.fullest_now);

  assert.match(await submit(page, 'rebalance drain', { names: 'osd.0' }), /the data fits/);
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
