// One comparison for ConsoleFigureTests, which sets CONSOLE_URL, CONSOLE_KEY, and CONF and KEYRING for Ceph's own CLI.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { compareOsds, comparePools } from './compare.mjs';
import { launch, logIn, open } from './kit.mjs';

const { CONSOLE_URL, CONSOLE_KEY, CONF, KEYRING } = process.env;
/** @type {import('./compare.mjs').Ceph} */
const ceph = async (...words) => (await promisify(execFile)('ceph', ['-c', CONF, '-k', KEYRING, ...words])).stdout;

const browser = await launch();
try {
  const page = await open(browser, CONSOLE_URL);
  await logIn(page, CONSOLE_KEY);
  await compareOsds(page, ceph);
  await comparePools(page, ceph);
  assert.deepEqual(page.troubles, []);
} finally {
  await browser.close();
}
