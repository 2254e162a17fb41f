// Uses the main parts of the JavaScript SDK. replay_py and replay_cs have the same commands and routes.
import { CommandError, Findings, JobStep, RouteResponse, Table, defineModule } from 'mgrp';

let hasSeenNoout = false;

export default defineModule({
  options: {
    interval: { type: 'secs', default: 30 },
    limit: { type: 'size', default: 1024 },
    token: { secret: true },
  },
  metrics: {
    runs_total: { type: 'counter', help: 'Runs of the schedule', labels: ['kind'] },
  },
  notify: {
    async osd_map(event, mgr) {
      hasSeenNoout = (await mgr.get('osd_map')).flags.includes('noout');
    },
  },
  commands: {
    'replay_js save': {
      async handler(args, mgr) {
        await mgr.store.set('text', 'plain text');
        await mgr.store.setJson('policy', { days: 30, since: new Date(0) });
        await mgr.jobs.start('count', { key: 'a', title: 'Counting', state: { left: 2 } });
      },
    },
    'replay_js echo name=count,type=CephInt name=words,type=CephString,n=N name=loud,type=CephBool,req=false': {
      perm: 'r',
      handler: ({ count, words, loud }) => `${JSON.stringify([count, words, loud])}\n`,
    },
    'replay_js caller': { perm: 'r', handler: (args, mgr, call) => `${call.caller}\n` },
    'replay_js fail': {
      perm: 'r',
      handler() {
        throw new CommandError('ENOENT', 'no such tape');
      },
    },
    'replay_js table': {
      perm: 'r',
      handler: () => new Table({ pool: 'text', used: 'bytes', age: 'duration' }, [{ pool: 'rbd', used: 1536, age: 90 }, { pool: 'new' }]),
    },
    'replay_js findings name=fail_on,type=CephString,req=false': {
      perm: 'r',
      handler: ({ fail_on: failOn }) => new Findings(
        [{ severity: 'warning', text: 'has no quota', title: 'Quotas', subject: 'rbd', fix: 'ceph df' }], { failOn }),
    },
  },
  schedules: {
    yearly: {
      every: '52w',
      async handler(mgr) {
        mgr.metrics.runs_total.inc({ kind: 'manual' });
        await mgr.clusterLog('info', 'the schedule ran');
        await mgr.setHealthChecks({ REPLAY_JS: { summary: 'it ran', detail: ['once'] } });
      },
    },
  },
  jobs: {
    count: {
      step: (mgr, { state }) => (state.left === 2
        ? JobStep.blocked('halfway', { state: { left: 1 }, afterSeconds: 3600 })
        : JobStep.done(`resumed with ${state.left}`)),
    },
  },
  methods: {
    describe: ([count]) => ({ twice: 2 * count }),
  },
  routes: {
    'GET /stored': { handler: (request, { store }) => [store.get('text'), store.getJson('policy'), store.get('absent')] },
    'GET /options': { handler: (request, { options }) => [options.interval, options.limit, options.token] },
    'GET /notified': { handler: () => new RouteResponse(hasSeenNoout, { status: hasSeenNoout ? 200 : 404 }) },
    'GET /osds/{id}': {
      async handler({ params: { id } }, mgr) {
        const model = await mgr.placementModel();
        return {
          up: (await mgr.get('osd_map')).osds[Number(id)].up,
          store: (await mgr.metadata('osd', id)).osd_objectstore,
          host: model.osds.get(Number(id)).location.host,
          verdict: (await model.preview({ script: 'osd down 0 1 2' })).verdict,
        };
      },
    },
    'POST /remote': { handler: (request, mgr) => mgr.remote('replay_cs', 'describe', [request.json()]) },
    'POST /tapes': { handler: (request) => new RouteResponse([request.caller, request.json()], { status: 201 }) },
    'POST /loans/{count}': {
      perm: 'admin',
      schema: { params: { properties: { count: { type: 'integer', minimum: 1 } } } },
      handler: ({ params }, mgr) => mgr.store.transaction(async (store) => {
        const lent = Number(store.get('lent') ?? 0) + Number(params.count);
        await store.set('lent', String(lent));
        if (lent > 5) throw new CommandError('EBUSY', 'too few tapes');
        return lent;
      }),
    },
    'POST /send': {
      async handler(request, mgr) {
        const { retval } = await mgr.sendCommand(request.json());
        return new RouteResponse(retval, { status: retval ? 400 : 200 });
      },
    },
    'POST /line': { handler: async (request, mgr) => (await mgr.sendLine(request.json())).retval },
  },
});
