import assert from 'node:assert/strict';
import { choicesOf, press, rowsOf, section, see, submit, testPage } from './kit.mjs';

testPage('checkup', { dev: ['--osds', '24', '--pgs', '1024'] }, async (page, dev) => {
  const findings = section(page, 'Findings');
  await see(findings, 'Select the check HDD_NO_FLASH to see 5 more.');
  await see(page, /^NOT APPLICABLE .*MON_COUNT/);

  await see(section(page, 'Cluster health'), 'HEALTH_OK');
  await dev.ceph('osd', 'set', 'noout');
  await see(page, 'Ceph health: HEALTH_WARN');
  await dev.ceph('osd', 'pool', 'set', 'rbd', 'min_size', '1');
  await press(page, 'Refresh');
  await see(findings, 'ceph osd pool set rbd min_size 2');
  await see(page.locator('.verdict.bad'), /Findings: \d+ critical/);
  assert.ok((await choicesOf(page.getByLabel('Inputs'), 'check')).includes('MON_COUNT'));

  await page.locator('[href^="#pages/checkup/mutes"]').click();
  await submit(page, 'checkup mute', { check: 'HDD_NO_FLASH', subject: 'node-001' });
  assert.deepEqual(await rowsOf(page, 'Muted findings'), [['HDD_NO_FLASH', 'node-001', 'Unmute']]);

  await page.goBack();
  await see(findings, 'Select the check HDD_NO_FLASH to see 4 more.');
  await findings.getByRole('listitem').filter({ hasText: '4 more' }).getByRole('button', { name: 'Select check' }).click();
  await findings.getByRole('listitem').filter({ hasText: 'HDD_NO_FLASH' }).nth(6).getByRole('button', { name: 'Mute' }).click();
  await press(page, 'Run checkup mute');
  await see(page, 'muted HDD_NO_FLASH:node-');

  await page.locator('[href^="#pages/checkup/mutes"]').click();
  await page.getByRole('button', { name: 'Unmute' }).first().click();
  await press(page, 'Run checkup unmute');
  await see(page, 'unmuted HDD_NO_FLASH:node-001');
});
