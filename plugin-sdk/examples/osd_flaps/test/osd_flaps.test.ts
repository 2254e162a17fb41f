import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { Cluster } from 'mgrp/testing';
import { MAX_FLAPS, type History } from '../history.ts';
import osdFlaps from '../index.ts';

// The tests share a cluster.
let cluster: Cluster;
let now = Date.parse('2026-01-01T00:00:00Z');

async function advance(minutes: number): Promise<void> {
  now += minutes * 60_000;
  await cluster.advance(`${minutes}m`);
}

/** Moves the clock and runs the schedule only once, at the end. */
async function skip(minutes: number): Promise<void> {
  await cluster.ceph('module schedule pause osd_flaps expire');
  await advance(minutes);
  await cluster.ceph('module schedule run osd_flaps expire');
  await cluster.ceph('module schedule resume osd_flaps expire');
}

async function flap(osd: number, times = 1): Promise<void> {
  for (let count = 0; count < times; count++) {
    await cluster.failOsd(osd);
    await cluster.startOsd(osd);
  }
}

async function whileDisabled(change: () => Promise<unknown>): Promise<void> {
  await cluster.ceph('mgr module disable osd_flaps');
  await change();
  await cluster.ceph('mgr module enable osd_flaps');
  await cluster.ceph('module schedule run osd_flaps expire'); // Enabling does not wait for the update in `serve`.
}

const reinstall = () => whileDisabled(() => cluster.ceph('module purge osd_flaps --yes-i-really-mean-it'));
const warning = async () => (await cluster.json('health detail')).checks.OSD_FLAPPING;
const listed = async () => (await cluster.json('osd flaps')).map((row: { osd: number }) => row.osd);
const hostOf = async (osd: number) => (await cluster.get('osd_metadata'))[osd].hostname;

describe('osd_flaps', () => {
  before(async () => {
    cluster = await Cluster.start(new URL('..', import.meta.url));
  });
  after(() => cluster?.close());

  describe('with OSDs that restart', () => {
    beforeEach(reinstall);

    test('the third flap within 30 minutes raises a warning with advice', async () => {
      await flap(1, 2);
      assert.equal(await warning(), undefined);

      await flap(1);

      assert.deepEqual((await warning()).detail, [{ message: `osd.1 on ${await hostOf(1)} came back 3 times in 30 minutes` }]);
      assert.match(JSON.stringify(await cluster.get('module_features')), /After the repair, run: ceph osd flaps clear/);
      assert.equal(await cluster.metric('flaps_total', { osd: 1 }), 3);
      assert.equal(await cluster.metric('flapping_osds'), 1);
    });

    test('the warning clears after the window, and the history after a day', async () => {
      await flap(1, 3);
      const last = now / 1000;

      await skip(29);
      assert.equal(await cluster.metric('flapping_osds'), 1);
      await advance(1);
      assert.equal(await warning(), undefined);
      assert.deepEqual(await cluster.json('osd flaps'), [{ osd: 1, host: await hostOf(1), flapping: false, recent: 0, day: 3, last }]);

      await skip(24 * 60);
      assert.deepEqual(await listed(), []);
    });

    test('a failover keeps the count, and a flap while the module is away counts once', async () => {
      await flap(1, 2);

      await whileDisabled(() => flap(1));
      await cluster.failover();
      await cluster.ceph('module schedule run osd_flaps expire');

      assert.match((await warning()).detail[0].message, /3 times/);
    });

    test('a route lists the flaps of one OSD', async () => {
      await advance(5);
      await flap(1);

      assert.deepEqual(JSON.parse((await cluster.request('GET', '/osds/1')).text), { osd: 1, flaps: [new Date(now).toISOString()] });
      assert.equal((await cluster.request('GET', '/osds/7')).status, 404);
    });
  });

  // These come last, because a replaced document stays replaced.
  describe('with a supplied OSD map', () => {
    const restartedAt = (epoch: number, count: number) =>
      Array.from({ length: count }, (_, osd) => ({ osd, up: 1, up_from: epoch, down_at: epoch - 1 }));
    const publish = (epoch: number, osds: object[]) => cluster.setDocument('osd_map', { epoch, osds });

    beforeEach(async () => {
      await publish(10, restartedAt(8, 3));
      await reinstall();
    });

    test('earlier restarts, new OSDs and OSDs that stay down are not flaps', async () => {
      const [down, ...others] = restartedAt(8, 3);

      await publish(12, [{ ...down, up: 0, down_at: 11 }, ...others, { osd: 3, up: 1, up_from: 12, down_at: 0 }]);

      assert.deepEqual(JSON.parse((await cluster.request('GET', '/osds')).text), []);
    });

    test('clearing or removing an OSD forgets only its flaps', async () => {
      await publish(12, restartedAt(12, 3));

      await cluster.ceph('osd flaps clear osd.0');
      assert.deepEqual(await listed(), [1, 2]);
      await publish(13, restartedAt(12, 2));
      assert.deepEqual(await listed(), [1]);
      await cluster.ceph('osd flaps clear *');
      assert.deepEqual(await listed(), []);
    });

    test('the history fits into the store after 5,000 OSDs restart at once', async () => {
      await publish(12, restartedAt(12, 5000));

      const history = await cluster.ceph('config-key get mgr/osd_flaps/history');
      assert.equal(JSON.parse(history).flaps.length, MAX_FLAPS);
      assert.ok(history.length < 64 * 1024);
    });
  });
});

// A cluster handles one call of a test at a time, so this test calls the handler itself.
test('updates that overlap count a flap once', async () => {
  let history: History = { epoch: 10, flaps: [] };
  let counted = 0;
  const mgr = {
    options: { threshold: 3, window: 1800 },
    now: () => new Date(),
    get: async () => ({ epoch: 12, osds: [{ osd: 2, up_from: 12, down_at: 11 }] }),
    metadata: async () => null,
    setHealthChecks: async () => {},
    metrics: { flaps_total: { inc: () => counted++ }, flapping_osds: { set: () => {} } },
    store: {
      getJson: () => history,
      async setJson(key: string, value: History) {
        await new Promise(setImmediate); // The other update runs while this write is under way.
        history = value;
      },
    },
  };
  const { schedules } = osdFlaps as unknown as { schedules: { expire: { handler(manager: typeof mgr): Promise<void> } } };

  await Promise.all([schedules.expire.handler(mgr), schedules.expire.handler(mgr)]);

  assert.equal(counted, 1);
});
