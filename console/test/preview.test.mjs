import assert from 'node:assert/strict';
import { submit, testPage } from './kit.mjs';

testPage('preview', { dev: ['--osds', '24', '--pgs', '512'] }, async (page, dev) => {
  const unsafe = await submit(page, 'preview', { words: 'osd pause && ceph osd pool set rbd min_size 1' });
  assert.match(unsafe, /^the change is unsafe[^]*Verdict: unsafe\n- Client I\/O is paused[^]*min_size/);
  assert.match(await submit(page, 'preview', { words: 'osd set noout' }), /Verdict: safe/);
  assert.match(await submit(page, 'preview add-hosts', { count: '1', like: 'node-001' }), /after balancing/);
  assert.doesNotMatch(await dev.ceph('osd', 'dump'), /pauserd/);
});
