// Takes the screenshots of the bundled modules' pages for docs/operators/console.md. They need a generated cluster.
import { join } from 'node:path';
import { fillCommand, go, launch, logIn, open, see, shoot, shootAtBothWidths, startDev, submit } from './kit.mjs';

const folder = process.argv[2] ?? join(import.meta.dirname, '../../../../docs/operators/console');
const dev = await startDev('--osds', '24', '--pgs', '512', '--backfill-speed', '0');
const browser = await launch();
try {
  const page = await open(browser, dev.address);
  await logIn(page, dev.key);
  async function shootPage(module, query, sign) {
    await dev.ceph('mgr', 'module', 'enable', module);
    await page.locator(`nav [href="#pages/${module}"]`).waitFor();
    await go(page, `pages/${module}${query}`);
    await see(page, sign);
    await page.getByText('Loading…').first().waitFor({ state: 'detached' });
    await shootAtBothWidths(page, join(folder, module));
  }
  await dev.ceph('osd', 'pool', 'set', 'rbd', 'min_size', '1');
  await shootPage('checkup', '?check=POOL_MIN_SIZE', 'min_size 2');
  await dev.ceph('osd', 'pool', 'set', 'rbd', 'min_size', '2');
  dev.type('stop host node-001');
  await see(page, 'Degraded data');
  await dev.ceph('osd', 'set-nearfull-ratio', '0.65');
  await shootPage('rebalance', '', '3 down');
  await dev.ceph('osd', 'set-nearfull-ratio', '0.85');
  await dev.ceph('mgr', 'module', 'enable', 'preview');
  await go(page, 'pages/preview');
  await submit(page, 'preview', { inbuf: 'ceph osd set noout\nceph osd out 12\nssh node-003 reboot' });
  await shootAtBothWidths(page, join(folder, 'preview'));
  await fillCommand(page, 'osd stop', { ids: '9' });
  await see(page, 'Verdict: unsafe');
  await shoot(page, join(folder, 'confirmation.png'));
} finally {
  await Promise.all([browser.close(), dev.stop()]);
}
