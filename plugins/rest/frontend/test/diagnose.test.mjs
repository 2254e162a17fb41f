import assert from 'node:assert/strict';
import { checkLayout, go, rowsOf, section, see, testPage } from './kit.mjs';

testPage('diagnose', { dev: ['--osds', '24', '--pgs', '512'] }, async (page, dev) => {
  const findings = section(page, 'Findings');
  const check = (code) => section(page, 'Health checks').locator('.check', { hasText: code });
  const link = check('PG_NOT_DEEP_SCRUBBED').getByText('Open in Diagnose');
  const diagnosis = section(page, 'Diagnosis');
  await see(findings, 'Found no fault.');

  await dev.ceph('osd', 'blocklist', 'add', '192.0.2.7');
  await go(page, '#cluster');
  await see(diagnosis, 'CLIENT_BLOCKLISTED 192.0.2.7');
  await dev.ceph('osd', 'blocklist', 'rm', '192.0.2.7');

  await dev.ceph('osd', 'set', 'nodeep-scrub');
  await dev.ceph('osd', 'pool', 'set', 'rbd', 'deep_scrub_interval', '1');
  await link.waitFor({ state: 'attached' });
  await check('OSDMAP_FLAGS').waitFor();
  assert.equal(await check('OSDMAP_FLAGS').getByText('Open in').count(), 0);

  await dev.ceph('mgr', 'module', 'disable', 'diagnose');
  await link.waitFor({ state: 'detached' });
  await diagnosis.waitFor({ state: 'detached' });
  await dev.ceph('mgr', 'module', 'enable', 'diagnose');
  await see(diagnosis, 'ceph osd unset nodeep-scrub');
  await check('PG_NOT_DEEP_SCRUBBED').locator('summary').first().click();
  await link.click();
  await see(findings, 'ceph osd unset nodeep-scrub');
  assert.equal(await page.getByLabel('health_check').inputValue(), 'PG_NOT_DEEP_SCRUBBED');

  await page.getByRole('link', { name: 'Scrub rates' }).click();
  const [pool, kind, late, ...rest] = (await rowsOf(page, 'Scrub rates')).find((row) => row.at(-1));
  assert.deepEqual([pool, kind, rest.at(-1)], ['rbd', 'deep', 'SCRUB_FLAG']);
  assert.match(await dev.ceph('health'), new RegExp(`\\b${late} pgs not deep-scrubbed`));

  await page.goBack();
  await see(findings, 'SCRUB_FLAG nodeep-scrub');

  await go(page, '#cluster');
  await dev.ceph('osd', 'set', 'noout');
  await dev.ceph('config', 'set', 'global', 'mon_pg_stuck_threshold', '1');
  dev.type('stop host node-001');
  dev.type('stop host node-003');
  await see(page.locator('.check').first(), 'PG_AVAILABILITY');
  await see(diagnosis.getByRole('listitem').first(), '(blocked I/O)');
  assert.equal(await page.locator('.optional > section').first().getAttribute('aria-label'), 'Diagnosis');
  assert.equal(await diagnosis.getByText('ceph osd out').count(), 0);
  await checkLayout(page, 'outage', async () => assert.equal(await page.locator('.shell', { hasText: 'unset noout' }).count(), 0));
});
