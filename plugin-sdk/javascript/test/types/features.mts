// Schedules, metrics, routes, tables, secrets and documents: what must compile, and, marked, what must not.
import { MgrModule, RouteResponse, Table, Tables, defineModule, type Mgr, type OsdMap } from 'mgrp';

const anyManager = (mgr: Mgr): Date => mgr.now();

export default defineModule({
  options: { interval: { type: 'secs', default: 60 }, token: { secret: true } },
  metrics: {
    flaps_total: { type: 'counter', labels: ['osd'] },
    level: { type: 'gauge', unit: 'ratio' },
    wait_seconds: { type: 'histogram', buckets: [0.1, 1], labels: ['pool', 'op'] },
  },
  schedules: {
    check: {
      everyOption: 'interval',
      handler(mgr, { due, previous }) {
        const { flaps_total: flaps, level, wait_seconds: wait } = mgr.metrics;
        flaps.inc({ osd: 3 });
        level.set(due.getTime() - (previous ?? anyManager(mgr)).getTime());
        wait.observe({ pool: 'a', op: 'read' }, 0.5);
        // @ts-expect-error the label is missing
        flaps.inc(1);
        // @ts-expect-error the label is misspelled
        flaps.inc({ ods: 3 });
        // @ts-expect-error a counter cannot be set
        flaps.set({ osd: 3 }, 1);
        // @ts-expect-error this gauge has no labels
        level.set({ osd: 3 }, 1);
        // @ts-expect-error there is no such metric
        void mgr.metrics.flaps;
      },
    },
    nightly: { cron: '0 2 * * *', timezone: 'Europe/Berlin', handler: (mgr) => mgr.sendCommand('osd set noscrub') },
    // @ts-expect-error there is no such option
    typo: { everyOption: 'intervall', handler() {} },
    // @ts-expect-error a schedule has one timing
    both: { every: '1m', cron: '* * * * *', handler() {} },
  },
  routes: {
    'PUT /pools/{pool}/images/{image}': {
      handler({ params, query }) {
        // @ts-expect-error there is no such parameter
        void params.id;
        return new RouteResponse({ name: params.pool + params.image, size: query.get('size') }, { status: 201 });
      },
    },
  },
  commands: {
    'login name=token,type=CephString name=osd,type=CephOsdName': {
      secretArgs: ['token'],
      argHelp: { token: { desc: 'The access token', example: 'abc' } },
      handler({ osd }) {
        const id: number | '*' = osd;
        const table = new Table({ osd: 'text', used: { kind: 'bytes', title: 'SPACE' }, seen: 'time' }, [{ osd: id, used: 1, seen: null }]);
        // @ts-expect-error bytes are a number
        table.add({ osd: 1, used: '1 KiB', seen: new Date() });
        const costs = new Table({ osd: 'text', cost: { kind: 'number', decimals: 2, total: true } }, [], { title: 'Costs' });
        JSON.stringify(new Tables({ table, costs }));
        // @ts-expect-error a column is missing
        table.add({ osd: 1, used: 1 });
        return table;
      },
    },
    // @ts-expect-error there is no such argument
    'logout name=token,type=CephString': { secretArgs: ['tokn'], handler() {} },
  },
});

export async function readDocuments(mgr: Mgr) {
  const map: OsdMap = await mgr.get('osd_map');
  const bytes: number = (await mgr.getVersioned('df')).value.stats.total_bytes;
  // @ts-expect-error the field is misspelled
  void (await mgr.get('osd_map')).osd;
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- A module may opt out of a document's type.
  return [map, bytes, (await mgr.get('mon_map')).mons, (await mgr.get<any>('df')).other, (await mgr.get<{ own: 1 }>('df')).own];
}

// @ts-expect-error a histogram needs buckets
defineModule({ metrics: { wait_seconds: { type: 'histogram' } } });

// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- Authors write this for a module without options.
export class Counting extends MgrModule<{}, typeof Counting.metrics> {
  static override metrics = { runs_total: { type: 'counter' } } as const;
  static override schedules = { count: { every: '1m', handler: 'count' } };
  static override routes = { 'POST /count': { handler: 'count' } };

  count() {
    this.mgr.metrics.runs_total.inc();
  }
}
