import assert from 'node:assert/strict';
import test from 'node:test';
import { createTestHost, type TestHost } from 'mgrp/testing';
import { MAX_FLAPS } from '../history.ts';
import osdFlaps from '../index.ts';

interface Osd { osd: number; up: number; up_from: number; down_at: number }

/** A cluster whose OSDs can restart, and the module that watches it. */
class Cluster {
  epoch = 10;
  osds: Osd[];
  host!: TestHost;

  constructor(size: number) {
    this.osds = Array.from({ length: size }, (_, osd) => ({ osd, up: 1, up_from: 8, down_at: 5 }));
  }

  static async start(size = 3): Promise<Cluster> {
    const cluster = new Cluster(size);
    await cluster.startModule();
    return cluster;
  }

  /** Also simulates a failover: a new instance gets the store and the time of the old one. */
  async startModule(): Promise<void> {
    const metadata = { 'osd.1': { hostname: 'ceph-b' } };
    this.host = await createTestHost(osdFlaps, { strict: true, metadata, store: this.host?.store ?? {}, now: this.host?.now });
    await this.publish();
  }

  restart(...ids: number[]): this {
    this.epoch += 2;
    for (const id of ids) {
      this.osds[id] = { osd: id, up: 1, up_from: this.epoch, down_at: this.epoch - 1 };
    }
    return this;
  }

  publish(): Promise<void> {
    return this.host.notify('osd_map', { document: { epoch: this.epoch, osds: this.osds } });
  }

  async flap(id: number, times: number): Promise<void> {
    for (let count = 0; count < times; count++) {
      await this.restart(id).publish();
    }
  }
}

test('the third flap within 30 minutes raises a warning with advice', async () => {
  const cluster = await Cluster.start();
  await cluster.flap(1, 2);
  assert.deepEqual(Object.keys(cluster.host.health), []);

  await cluster.flap(1, 1);

  const check = cluster.host.health.OSD_FLAPPING;
  assert.deepEqual(check.detail, ['osd.1 on ceph-b came back 3 times in 30 minutes']);
  assert.match(check.remedy ?? '', /ceph osd flaps clear/);
  assert.equal(cluster.host.metric('flaps_total', { osd: 1 }), 3);
  assert.equal(cluster.host.metric('flapping_osds'), 1);
});

test('the warning clears after the window, and the history after a day', async () => {
  const cluster = await Cluster.start();
  await cluster.flap(1, 3);

  await cluster.host.advance('29m');
  assert.equal(cluster.host.metric('flapping_osds'), 1);
  await cluster.host.advance('1m');
  assert.deepEqual(cluster.host.health, {});
  const last = Date.parse('2026-01-01T00:00:00Z') / 1000;
  assert.deepEqual((await cluster.host.command('osd flaps')).rows, [{ osd: 1, host: 'ceph-b', flapping: false, recent: 0, day: 3, last }]);

  await cluster.host.advance('1d');
  assert.deepEqual((await cluster.host.command('osd flaps')).rows, []);
});

test('earlier restarts, new OSDs and OSDs that stay down are not flaps', async () => {
  const cluster = await Cluster.start();
  cluster.epoch = 12;
  cluster.osds[0] = { osd: 0, up: 0, up_from: 8, down_at: 11 };
  cluster.osds[3] = { osd: 3, up: 1, up_from: 12, down_at: 0 };

  await cluster.publish();

  assert.deepEqual((await cluster.host.request('GET', '/osds')).json, []);
});

test('a failover keeps the count, and a flap during it counts once', async () => {
  const cluster = await Cluster.start();
  await cluster.flap(1, 2);

  await cluster.restart(1).startModule();
  await cluster.startModule();

  assert.match(cluster.host.health.OSD_FLAPPING.detail[0], /3 times/);
});

test('updates that overlap count a flap once', async () => {
  const cluster = await Cluster.start();

  await Promise.all([cluster.restart(2).publish(), cluster.host.runSchedule('expire')]);

  assert.equal(cluster.host.metric('flaps_total', { osd: 2 }), 1);
});

test('clearing or removing an OSD forgets only its flaps', async () => {
  const cluster = await Cluster.start();
  await cluster.restart(0, 1, 2).publish();
  const listed = async () => (await cluster.host.command('osd flaps')).rows?.map((row) => row.osd);

  await cluster.host.command({ prefix: 'osd flaps clear', osd: 'osd.0' });
  assert.deepEqual(await listed(), [1, 2]);
  cluster.osds.pop();
  await cluster.publish();
  assert.deepEqual(await listed(), [1]);
  await cluster.host.command({ prefix: 'osd flaps clear', osd: '*' });
  assert.deepEqual(await listed(), []);
});

test('a route lists the flaps of one OSD', async () => {
  const cluster = await Cluster.start();
  await cluster.host.advance('5m');
  await cluster.flap(1, 1);

  assert.deepEqual((await cluster.host.request('GET', '/osds/1')).json, { osd: 1, flaps: ['2026-01-01T00:05:00.000Z'] });
  assert.equal((await cluster.host.request('GET', '/osds/7')).status, 404);
});

test('the history fits into the store after 5,000 OSDs restart at once', async () => {
  const cluster = await Cluster.start(5000);

  await cluster.restart(...cluster.osds.keys()).publish();

  assert.equal(JSON.parse(cluster.host.store.history).flaps.length, MAX_FLAPS);
  assert.ok(cluster.host.store.history.length < 64 * 1024);
});
