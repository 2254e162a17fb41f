// Makes the pictures of docs/operators/console.md, in some two minutes: plots need readings. The pools' past is made up.
import { join } from 'node:path';
import { go, launch, logIn, open, press, section, see, shoot, shootAtBothWidths, startDev } from './kit.mjs';

const folder = process.argv[2] ?? join(import.meta.dirname, '../../../../docs/operators/console');
const dev = await startDev('--osds', '48', '--plugin-path', join(import.meta.dirname, 'planner'));
const browser = await launch();
try {
  const page = await open(browser, dev.address);
  const shootOne = (name) => shoot(page, join(folder, `${name}.png`));
  const shootBoth = (name) => shootAtBothWidths(page, join(folder, name));
  await dev.ceph('module', 'install', '-i', await dev.packGreeter('1.0.0'));
  // Moving the OSDs degrades the pools, and Ceph then overstates their sizes.
  const { pools } = JSON.parse(await dev.ceph('df', '-f', 'json'));
  for (let osd = 0; osd < 48; osd++) {
    const [rack, host] = [osd < 24 ? 'a' : 'b', Math.floor(osd / 8)];
    dev.type(`osd crush set osd.${osd} 1 root=default rack=rack-${rack} host=store-${host}`);
    dev.type(`latency osd.${osd} ${osd === 29 ? 250 : host === 3 ? 60 : (osd * 7) % 12}`);
  }
  for (const { id, name, stats: { stored } } of pools.filter((pool) => pool.stats.stored)) {
    const past = Array.from({ length: 100 }, (_, step) => [
      Date.now() / 1000 - (100 - step) * 10800, stored * (0.4 + 0.006 * step + 0.01 * Math.sin(step / 1.3))].map(Math.round).join(':'));
    await dev.ceph('config-key', 'set', `mgr/rest/growth/${id}`, past.join(' '));
    await dev.ceph('osd', 'pool', 'set-quota', name, 'max_bytes', `${stored * (6 - id)}`);
  }
  await shootOne('login');
  await logIn(page, dev.key);
  await page.getByLabel('Time range').selectOption('300');
  for (const [round, whom] of ['world', 'rack-a', 'rack-a', 'night shift', 'world', 'rack-a', 'everybody'].entries()) {
    await dev.ceph('greet', whom);
    await page.waitForResponse(/pg_history/);
    if (round === 3) dev.type('stop osd.2');
  }
  await dev.ceph('announce', 'maintenance begins');
  await dev.ceph('module', 'mode', 'greeter', 'observe');
  await dev.ceph('announce', 'maintenance ends');
  await dev.ceph('osd', 'set', 'noout');
  await dev.ceph('mgr', 'module', 'enable', 'planner');
  await page.locator('nav [href="#pages/planner"]').waitFor();
  for (const host of ['node-001', 'node-003', 'node-004']) await dev.ceph('planner', 'start', host);
  await see(page, 'no room');
  await dev.ceph('module', 'job', 'pause', 'planner', 'drain/node-003');
  await see(page, 'paused');
  await see(page, 'ceph-osd@2');
  await see(page, 'ceph osd stat');
  await shootBoth('cluster');
  for (const [name, hash, buttons, sign] of [
    ['osds', 'osds', ['Latency', '29'], '.osd.bad'], ['pools', 'pools', [], 'canvas'], ['modules', 'modules', [], '[points*=" "]'],
    ['module', 'modules/greeter', [], 'canvas'], ['commands', 'commands/osd+df', ['Table', 'Run'], '[role=cell]'],
  ]) {
    await page.emulateMedia({ colorScheme: name.startsWith('module') ? 'dark' : 'light' });
    await go(page, hash);
    for (const button of buttons) await press(page, button);
    await page.locator(sign).first().waitFor({ state: 'attached' });
    if (name.startsWith('module')) await page.waitForResponse(/module$/);
    await shootOne(name);
  }
  await go(page, 'pages/planner');
  await see(page, '1,000 bars');
  await see(page, '112 PGs left');
  await page.locator('canvas').waitFor();
  await shootOne('page');
  await go(page, 'pages/planner/forecast');
  await section(page, 'Growth').locator('canvas').waitFor();
  await shootBoth('forecast');
} finally {
  await Promise.all([browser.close(), dev.stop()]);
}
