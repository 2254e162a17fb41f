import assert from 'node:assert/strict';
import { checkLayout, fillCommand, go, hold, press, see, submit, testPage } from './kit.mjs';

testPage('preview', { dev: ['--osds', '24', '--pgs', '512'] }, async (page, dev) => {
  const unsafe = await submit(page, 'preview', { inbuf: 'osd pause && ceph osd pool set rbd min_size 1' });
  assert.match(unsafe, /Verdict: unsafe\s+Client I\/O is paused[^]*min_size/);
  assert.match(await submit(page, 'preview', { inbuf: 'osd set noout' }), /Verdict: safe/);
  assert.match(await submit(page, 'preview', { inbuf: 'osd pool set nope size 2' }), /^(?![^]*Verdict).*nope/);
  await go(page, 'pages/preview/add-hosts');
  assert.match(await submit(page, 'preview add-hosts', { count: '1', like: 'node-001' }), /after balancing/);
  await checkLayout(page, 'preview-add-hosts');

  // The confirmation does not need the module. It asks again if its request is lost in a failover.
  await dev.ceph('mgr', 'module', 'disable', 'preview');
  const pending = await hold(page, '**/cluster/assessment', () => fillCommand(page, 'osd pause', {}));
  await dev.ceph('mgr', 'fail');
  await pending.abort();
  await see(page.getByRole('dialog'), 'Verdict: unsafe');
  assert.equal(await page.getByRole('button', { name: 'Run osd pause' }).isDisabled(), true);
  await press(page, 'Cancel');
  assert.doesNotMatch(await dev.ceph('osd', 'dump'), /pauserd/);
});
