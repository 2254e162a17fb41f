// Takes the screenshots of the bundled modules' pages for docs/operators/console.md. They need a generated cluster.
import { join } from 'node:path';
import { go, launch, logIn, open, see, shootAtBothWidths, startDev } from './kit.mjs';

const folder = process.argv[2] ?? join(import.meta.dirname, '../../docs/operators/console');
const dev = await startDev('--osds', '24', '--pgs', '512', '--backfill-speed', '0');
const browser = await launch();
try {
  const page = await open(browser, dev.address);
  await logIn(page, dev.key);
  await dev.ceph('osd', 'set-nearfull-ratio', '0.65');
  await dev.ceph('osd', 'pool', 'set', 'rbd', 'min_size', '1');
  for (const [module, query, sign] of [['rebalance', '', '24 bars'], ['checkup', '?check=POOL_MIN_SIZE', 'min_size 2']]) {
    await dev.ceph('mgr', 'module', 'enable', module);
    await page.locator(`nav [href="#pages/${module}"]`).waitFor();
    await go(page, `pages/${module}${query}`);
    await see(page, sign);
    await page.getByText('Loading…').first().waitFor({ state: 'detached' });
    await shootAtBothWidths(page, join(folder, module));
  }
} finally {
  await Promise.all([browser.close(), dev.stop()]);
}
