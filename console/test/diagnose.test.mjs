import assert from 'node:assert/strict';
import { go, rowsOf, section, see, testPage } from './kit.mjs';

testPage('diagnose', { dev: ['--osds', '24', '--pgs', '512'] }, async (page, dev) => {
  const findings = section(page, 'Findings');
  const check = (code) => section(page, 'Health checks').locator('.check', { hasText: code });
  const link = check('PG_NOT_DEEP_SCRUBBED').getByRole('link', { name: 'Open in Diagnose' });
  await see(findings, 'Found no fault.');

  await dev.ceph('osd', 'set', 'nodeep-scrub');
  await dev.ceph('osd', 'pool', 'set', 'rbd', 'deep_scrub_interval', '1');
  await go(page, '#cluster');
  await link.waitFor();
  await check('OSDMAP_FLAGS').waitFor();
  assert.equal(await check('OSDMAP_FLAGS').getByText('Open in').count(), 0);

  await dev.ceph('mgr', 'module', 'disable', 'diagnose');
  await link.waitFor({ state: 'detached' });
  await dev.ceph('mgr', 'module', 'enable', 'diagnose');
  await link.click();
  await see(findings, 'ceph osd unset nodeep-scrub');
  assert.equal(await page.getByLabel('health_check').inputValue(), 'PG_NOT_DEEP_SCRUBBED');

  await page.getByRole('link', { name: 'Scrub rates' }).click();
  const [pool, kind, late, ...rest] = (await rowsOf(page, 'Scrub rates')).find((row) => row.at(-1));
  assert.deepEqual([pool, kind, rest.at(-1)], ['rbd', 'deep', 'SCRUB_FLAG']);
  assert.match(await dev.ceph('health'), new RegExp(`\\b${late} pgs not deep-scrubbed`));

  await page.goBack();
  await see(findings, 'SCRUB_FLAG nodeep-scrub');
});
