// timings.mjs [ADDRESS KEY]: for the benchmark 'console', a line "MILLISECONDS GOAL WHAT" for each figure.
// Of every page at that address; without one, of what happens in a dev cluster.
import { go, launch, logIn, open, press, see, startDev } from './kit.mjs';

const say = (figure, goal, what) => console.log(`${figure.toFixed(0)} ${goal} ${what}`);

/** The longest frame of six seconds, in which each page is refreshed, while its last list moves 200 pixels a frame. */
const scroll = (page) => page.evaluate(async () => {
  const list = [...document.querySelectorAll('.long')].at(-1) ?? document.documentElement;
  const frame = () => new Promise(requestAnimationFrame).then(() => performance.now());
  let longest = 0;
  for (let start = await frame(), last = start, top = 0; last < start + 6000; top += 200) {
    list.scrollTop = top % list.scrollHeight;
    const now = await frame();
    [longest, last] = [Math.max(longest, now - last), now];
  }
  return longest;
});

async function timePages(page) {
  for (const [hash, sign] of Object.entries({
    cluster: '.tile', osds: '.osd', pools: '.link', modules: '.row a', 'modules/rest': '.option', 'commands/osd+tree': '.choice',
  })) {
    const address = page.url().split('#')[0];
    await page.goto('about:blank');
    await page.goto(`${address}#${hash}`, { waitUntil: 'commit' });
    const shown = await page.waitForFunction((what) => document.querySelector(what) && performance.now(), sign);
    say(await shown.jsonValue(), 1000, `${hash}, first content`);
    if (hash.startsWith('commands')) {
      await press(page, 'Table');
      await press(page, 'Run');
      await page.getByLabel('Output').waitFor();
    }
    say(await scroll(page), 100, `${hash}, longest frame`);
  }
}

async function timeNews(page, dev) {
  await see(page, '3 of 3 up');
  const start = performance.now();
  dev.type('stop osd.2');
  await page.waitForFunction(() => document.body.innerText.includes('1 osds down'));
  say(performance.now() - start, 2000, "from 'stop osd.2' to the page");
  await dev.ceph('module', 'install', '-i', await dev.packGreeter('1.0.0'));
  await go(page, 'modules/greeter');
  await see(page, 'How often');
  const chatter = dev.ceph('chatter', '10');
  await see(page, /line \d/);
  say(await scroll(page), 100, 'a log of 500 lines a second, longest frame');
  await chatter;
}

const dev = process.argv[2] ? undefined : await startDev();
const browser = await launch();
try {
  const page = await open(browser, dev?.address ?? process.argv[2], { bypassCSP: true }); // For waitForFunction.
  await logIn(page, dev?.key ?? process.argv[3]);
  await (dev ? timeNews(page, dev) : timePages(page));
} finally {
  await Promise.all([browser.close(), dev?.stop()]);
}
