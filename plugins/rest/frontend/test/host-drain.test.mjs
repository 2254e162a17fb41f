import assert from 'node:assert/strict';
import { section, see, submit, testPage } from './kit.mjs';

const options = { dev: ['--osds', '24', '--pgs', '256', '--backfill-speed', 'instant'], plugins: 'plugin-sdk/examples/host_drain' };

testPage('host_drain', options, async (page, dev) => {
  const hosts = async () => JSON.parse(await dev.ceph('drain', 'hosts', '-f', 'json'));
  const before = await hosts();
  const { host } = before.find(({ pgs }) => pgs > 0);
  await dev.ceph('config', 'set', 'mgr', 'mgr/host_drain/max_moving', '256');
  await see(section(page, 'PGs per host'), `${before.length} bars`);

  await submit(page, 'drain start', { host });

  await see(section(page, 'Jobs'), `Draining ${host}`);
  await see(section(page, 'Jobs'), `${host} is empty`);
  assert.equal((await hosts()).find((row) => row.host === host).pgs, 0);
});
