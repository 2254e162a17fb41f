// Warns about OSDs that keep going down and coming back. Ceph reports such an OSD only for the moments in which it is down.
import { RouteError, Table, defineModule, type Mgr } from 'mgrp';
import { KEEP_SECONDS, findReturned, prune, summarize, type History, type OsdSummary } from './history.ts';

const MAX_DETAILS = 50;

const options = {
  threshold: { type: 'int', default: 3, min: 1, desc: 'Number of flaps within the window that raises the warning' },
  window: { type: 'secs', default: 1800, min: 60, max: KEEP_SECONDS, desc: 'How long a flap counts towards the warning' },
} as const;

const metrics = {
  flaps_total: { type: 'counter', help: 'Times that an OSD came back after it was down', labels: ['osd'] },
  flapping_osds: { type: 'gauge', help: 'OSDs that have reached the threshold' },
} as const;

type Manager = Mgr<typeof options, typeof metrics>;

interface OsdReport extends OsdSummary {
  host: string | null;
  flapping: boolean;
}

export default defineModule({
  options,
  metrics,

  serve: (mgr) => update(mgr),
  configNotify: (changed, mgr) => update(mgr),
  notify: { osd_map: (event, mgr) => update(mgr) },
  schedules: {
    expire: { every: '1m', desc: 'Clear the warning for OSDs that have become stable', handler: (mgr) => update(mgr) },
  },

  commands: {
    'osd flaps': {
      desc: 'List the OSDs that have flapped in the last 24 hours',
      perm: 'r',
      async handler(args, mgr) {
        const columns = {
          osd: 'number', host: 'text', flapping: 'text', recent: 'number', day: { kind: 'number', title: 'IN 24H' }, last: 'time',
        } as const;
        return new Table(columns, await report(mgr));
      },
    },
    'osd flaps clear name=osd,type=CephOsdName': {
      desc: 'Forget the flaps of one OSD, or of all with *',
      argHelp: { osd: { desc: 'An OSD, or * for all', example: 'osd.3' } },
      perm: 'rw',
      handler: ({ osd }, mgr) => update(mgr, osd),
    },
  },

  routes: {
    'GET /osds': {
      desc: 'List the OSDs that have flapped in the last 24 hours',
      handler: (request, mgr) => report(mgr),
    },
    'GET /osds/{id}': {
      desc: 'List the times at which one OSD has flapped',
      async handler({ params }, mgr) {
        const { osds } = await mgr.get('osd_map');
        const id = osds.find(({ osd }) => String(osd) === params.id)?.osd;
        if (id === undefined) {
          throw new RouteError(404, `osd.${params.id} does not exist`);
        }
        const flaps = historyOf(mgr)?.flaps ?? [];
        return { osd: id, flaps: flaps.filter(([osd]) => osd === id).map(([, time]) => new Date(time * 1000)) };
      },
    },
  },
});

/** The history is in the store, so that it survives a reload and a failover. */
function historyOf(mgr: Manager): History | undefined {
  return mgr.store.getJson<History>('history');
}

function secondsNow(mgr: Manager): number {
  return Math.floor(mgr.now().getTime() / 1000);
}

let lastUpdate: Promise<unknown> = Promise.resolve();

/** Updates run one at a time. Two that overlapped would read the same history and count a flap twice. */
function update(mgr: Manager, forget?: number | '*'): Promise<void> {
  const result = lastUpdate.then(() => record(mgr, forget)).then(() => publish(mgr));
  lastUpdate = result.catch(() => {}); // The caller gets the error, and the next update still runs.
  return result;
}

async function record(mgr: Manager, forget?: number | '*'): Promise<void> {
  const map = await mgr.get('osd_map');
  const now = secondsNow(mgr);
  const stored = historyOf(mgr);
  const { epoch, flaps: known }: History = stored ?? { epoch: map.epoch, flaps: [] };
  const returned = findReturned(map, epoch);
  const all = known.concat(returned.map((osd) => [osd, now]));
  const flaps = prune(all, map, now).filter(([osd]) => forget !== '*' && osd !== forget);
  if (stored === undefined || returned.length > 0 || flaps.length !== known.length) {
    await mgr.store.setJson('history', { epoch: map.epoch, flaps } satisfies History);
  }
  for (const osd of returned) {
    mgr.metrics.flaps_total.inc({ osd });
  }
}

async function report(mgr: Manager): Promise<OsdReport[]> {
  const summaries = summarize(historyOf(mgr)?.flaps ?? [], secondsNow(mgr) - mgr.options.window);
  const reports: OsdReport[] = [];
  for (const summary of summaries) {
    const metadata = await mgr.metadata('osd', String(summary.osd));
    reports.push({ ...summary, host: metadata?.hostname ?? null, flapping: summary.recent >= mgr.options.threshold });
  }
  return reports;
}

async function publish(mgr: Manager): Promise<void> {
  const flapping = (await report(mgr)).filter((osd) => osd.flapping);
  const minutes = Math.round(mgr.options.window / 60);
  mgr.metrics.flapping_osds.set(flapping.length);
  await mgr.setHealthChecks(flapping.length === 0 ? {} : {
    OSD_FLAPPING: {
      summary: `${flapping.length} OSD(s) flapping`,
      count: flapping.length,
      detail: flapping.slice(0, MAX_DETAILS)
        .map(({ osd, host, recent }) => `osd.${osd} on ${host ?? 'an unknown host'} came back ${recent} times in ${minutes} minutes`),
      explanation: 'These OSDs keep going down and coming back. Each time, their placement groups peer again and client I/O stalls.',
      remedy: "If the OSDs share a host, check its network and memory. Otherwise check each OSD's disk and log. "
        + 'After the repair, run: ceph osd flaps clear ID',
    },
  });
}
