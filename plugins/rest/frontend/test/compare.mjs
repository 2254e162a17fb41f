// Compares the OSD and pool pages with 'ceph osd df' and 'ceph df'.
import assert from 'node:assert/strict';
import { go, rowsOf } from './kit.mjs';

const TIMEOUT_MS = Number(process.env.PATIENCE_MS ?? 120_000);
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/** @typedef {(...words: string[]) => Promise<string>} Ceph */

/**
 * Repeats a check until it passes, because the page and the CLI are not read at the same instant.
 * @param {import('playwright-core').Page} page
 * @param {RegExp} route The page's request, after which the check is repeated.
 * @param {() => Promise<void>} check
 */
export async function eventually(page, route, check) {
  for (const deadline = Date.now() + TIMEOUT_MS; ; await page.waitForResponse(route)) {
    try {
      return await check();
    } catch (error) {
      if (!(error instanceof assert.AssertionError) || Date.now() > deadline) throw error;
    }
  }
}

/**
 * Whether a number with one decimal, and an optional unit, is the rounded value.
 * @param {string} text
 * @param {number} value
 */
function isRounded(text, value) {
  const [, digits = 'NaN', unit = 'B'] = /^([\d,.]+)(?: ([KMGTP]?i?B))?/.exec(text) ?? [];
  return Math.abs(Number(digits.replaceAll(',', '')) - value / 1024 ** UNITS.indexOf(unit)) < 0.06;
}

/**
 * @param {import('playwright-core').Page} page
 * @param {Ceph} ceph
 */
export async function compareOsds(page, ceph) {
  await go(page, 'osds');
  await page.locator('.osd').first().waitFor();
  await eventually(page, /osd_usage/, async () => {
    const { nodes } = JSON.parse(await ceph('osd', 'df', '-f', 'json'));
    const titles = await page.locator('.osd').evaluateAll((cells) => cells.map((cell) => cell.title));
    assert.equal(titles.length, nodes.length);
    for (const { name, status, reweight, kb, utilization, pgs } of nodes) {
      const title = titles.find((one) => one.startsWith(`${name}:`));
      const usage = kb > 0 ? '(\\S+) % used' : 'usage unknown';
      const latency = status === 'up' && kb > 0 ? '\\S+ ms' : 'latency unknown';
      const expected = new RegExp(`: ${status}, ${reweight > 0 ? 'in' : 'out'}, ${usage}, ${latency}, ${pgs} PGs?$`);
      assert.match(title, expected);
      assert.ok(kb === 0 || isRounded(expected.exec(title)[1], utilization), `${title}; 'osd df' has ${utilization} %`);
    }
    console.log(titles.join('\n'));
  });
}

/**
 * @param {import('playwright-core').Page} page
 * @param {Ceph} ceph
 */
export async function comparePools(page, ceph) {
  await go(page, 'pools');
  await eventually(page, /pool_growth/, async () => {
    const { pools } = JSON.parse(await ceph('df', '-f', 'json'));
    const settings = JSON.parse(await ceph('osd', 'pool', 'ls', 'detail', '-f', 'json'));
    const rows = await rowsOf(page, 'Pools');
    assert.equal(rows.length, pools.length);
    for (const [index, { name, stats }] of pools.entries()) {
      const [title, , pgs, stored, available] = rows[index];
      const { pg_num: expectedPgs, flags_names: flags } = settings.find((pool) => pool.pool_name === name);
      const message = `${rows[index].join(' | ')}; 'df' has ${JSON.stringify(stats)}`;
      assert.ok(title.startsWith(name) && Number(pgs) === expectedPgs && isRounded(stored, stats.stored), message);
      assert.ok(flags.includes('full') ? available.startsWith('full') : isRounded(available, stats.max_avail), message);
    }
    console.log(rows.map((row) => row.slice(0, 5).join(' | ')).join('\n'));
  });
}
