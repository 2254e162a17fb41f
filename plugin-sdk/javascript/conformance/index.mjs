// What plugin-sdk/protocol/transcripts/README.md asks of the conformance module, in JavaScript.
import { createServer } from 'node:net';
import { CommandError, EventStream, Findings, JobStep, RouteResponse, Table, defineModule } from 'mgrp';
import { placementReport } from './placement-report.mjs';

const NONE = '(none)';
const seen = [];
const serving = Promise.withResolvers();

const handedOver = { imported: null, reason: null };

export default defineModule({
  options: {
    interval: { type: 'int', default: 5, desc: 'A whole number', min: 1, max: 60 },
    ratio: { type: 'float', default: 0.5, desc: 'A number' },
    enabled: { type: 'bool', default: true, desc: 'Yes or no' },
    place: { type: 'str', default: 'world', desc: 'A text' },
    token: { type: 'str', default: '', desc: 'A secret', secret: true },
  },

  schedules: {
    tick: {
      every: '5m', desc: 'Send a command',
      handler: (mgr, { due, previous, trigger }) =>
        mgr.sendCommand({ prefix: 'tick', due: due / 1000, previous: (previous ?? 0) / 1000, manual: trigger === 'manual' }),
    },
    poll: { everyOption: 'interval', handler() {} },
    nightly: {
      cron: '0 2 * * SAT', timezone: 'Europe/Berlin', timeoutSeconds: 90,
      handler() {
        throw new Error('schedule broke');
      },
    },
  },

  jobs: {
    walk: {
      desc: 'Count down',
      step(mgr, { key, state }) {
        if (state.left < 0) {
          throw new Error('job broke');
        }
        if (state.left === 2) {
          return JobStep.next({ state: { left: 1 }, progress: 0.5, message: key, afterSeconds: 30 });
        }
        return state.left ? JobStep.blocked('stuck') : JobStep.done('arrived');
      },
      cleanup: (mgr, { key }) => mgr.sendCommand({ prefix: 'undo', key }),
    },
    copy: {
      concurrency: 2,
      async step(mgr, job) {
        if (job.key === 'slow') {
          job.reportProgress(0.5, 'copying');
          await new Promise((resolve) => { job.cancelSignal.addEventListener('abort', resolve); });
          return JobStep.next({ message: 'gave up' });
        }
        return JobStep.failed((await mgr.jobs.get('copy', 'slow'))?.message ?? 'alone');
      },
    },
  },

  metrics: {
    events_total: { type: 'counter', help: 'Events by kind', labels: ['kind'] },
    level: { type: 'gauge', help: 'A level', unit: 'ratio' },
    wait_seconds: { type: 'histogram', help: 'Waiting times', buckets: [0.1, 1], unit: 'seconds' },
  },

  routes: {
    'GET /things/{id}': {
      desc: 'Describe a thing',
      handler: ({ params, query, headers, caller }) => ({ id: params.id, q: query.get('q'), trace: headers['x-trace'], caller }),
    },
    'POST /things': {
      handler: ({ body }) => new RouteResponse(body.toString('hex'), { status: 201, headers: { Location: '/things/9' } }),
    },
    'GET /findings': { handler: () => new Findings([{ severity: 'warning', text: 'is small' }], { incomplete: 'No data.' }) },
    'GET /bytes': { handler: () => Uint8Array.of(0xff, 0) },
    'DELETE /things/{id}': {
      async handler(request, mgr) {
        await mgr.sendCommand('delete');
        throw new Error('route broke');
      },
    },
    'PUT /upload': {
      maxBodyBytes: 2 ** 30,
      async handler({ stream }) {
        let count = 0;
        try {
          for await (const chunk of stream) {
            count += chunk.length;
          }
        } catch {
          return 'aborted';
        }
        return `${count} bytes`;
      },
    },
    'PUT /unread': { maxBodyBytes: 2 ** 30, handler() {} },
    'GET /download': {
      async *handler(request, mgr) {
        try {
          yield* Array(6).fill(Buffer.alloc(262144, 'x'));
        } finally {
          mgr.log.info('download closed');
        }
      },
    },
    'GET /broken': {
      async *handler() {
        yield 'half';
        throw new Error('stream broke');
      },
    },
    'GET /file': { handler: () => new Blob(['0123456789']) },
    'GET /events': {
      handler: ({ signal }, mgr) => new EventStream((async function* () {
        yield { data: { up: true }, id: 1, event: 'osd' };
        mgr.log.info('events waiting');
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        mgr.log.info('events over');
      })()),
    },
  },

  commands: {
    'conformance echo name=text,type=CephString': {
      desc: 'Answer with the text', perm: 'r', handler: ({ text }) => text,
    },
    'conformance now': {
      desc: 'Print the time', perm: 'r', handler: (args, mgr) => String(mgr.now().getTime()),
    },
    'conformance listen': {
      desc: 'Listen on a port and close it',
      perm: 'r',
      async handler(args, mgr) {
        const server = createServer();
        await mgr.listen(server, '127.0.0.1', 0);
        const { port } = server.address();
        server.close();
        return String(port);
      },
    },
    'conformance job': {
      desc: 'Start a job and list the jobs',
      async handler(args, mgr) {
        await mgr.jobs.start('walk', { key: 'a', title: 'Walking', state: { left: 2 } });
        const [job] = await mgr.jobs.list();
        return [job.title, job.status, job.progress, job.remainingSeconds, job.waitingFor].join('|');
      },
    },
    'conformance add name=a,type=CephInt name=b,type=CephInt,req=false': {
      desc: 'Answer with the sum; b is 100 when it is not given', perm: 'r', handler: ({ a, b = 100 }) => String(a + b),
      argHelp: { b: { desc: 'The second number', example: '5' } },
    },
    'conformance fail name=errno,type=CephInt name=message,type=CephString': {
      desc: 'Fail with the errno and the message', perm: 'r',
      handler({ errno, message }) {
        throw new CommandError(errno, message);
      },
    },
    'conformance throw': {
      desc: 'Throw an exception', perm: 'r',
      handler() {
        throw new Error('boom');
      },
    },
    'conformance wrong': {
      desc: 'Return what is no result', perm: 'r', handler: () => ({ retval: 'zero', stdout: 5 }),
    },
    'conformance large name=bytes,type=CephInt': {
      desc: 'Answer with that many bytes', perm: 'r', handler: ({ bytes }) => 'x'.repeat(bytes),
    },
    'conformance input': {
      desc: 'Answer with the input in hexadecimal', perm: 'r', handler: (args, mgr, call) => call.inbuf.toString('hex'),
    },
    'conformance option name=name,type=CephString': {
      desc: 'Answer with the typed value of an option', perm: 'r', handler: ({ name }, mgr) => JSON.stringify(mgr.options[name]),
    },
    'conformance stored name=key,type=CephString': {
      desc: 'Answer with a stored value', perm: 'r', handler: ({ key }, mgr) => mgr.store.get(key) ?? NONE,
    },
    'conformance store name=key,type=CephString name=value,type=CephString,req=false': {
      desc: 'Store a value, or remove it, and answer with what is stored then', perm: 'rw',
      async handler({ key, value }, mgr) {
        await (value === undefined ? mgr.store.delete(key) : mgr.store.set(key, value));
        return mgr.store.get(key) ?? NONE;
      },
    },
    'conformance move name=source,type=CephString name=target,type=CephString': {
      desc: 'Rename a key in a transaction, and list the keys inside it and after it', perm: 'rw',
      async handler({ source, target }, mgr) {
        const inside = await mgr.store.transaction(async (store) => {
          const value = store.get(source);
          if (target !== source) {
            await store.delete(source);
            if (value === undefined) {
              throw new Error(`there is no key ${source}`);
            }
            await store.set(target, value);
          }
          return store.keys('k');
        });
        return `${inside}; ${mgr.store.keys('k')}`;
      },
    },
    'conformance nest': {
      desc: 'Begin a transaction inside another', perm: 'rw',
      handler: (_, mgr) => mgr.store.transaction(() => mgr.store.transaction((inner) => inner.set('key', 'nested'))),
    },
    'conformance get name=name,type=CephString': {
      desc: 'Answer with a document', perm: 'r', handler: async ({ name }, mgr) => JSON.stringify(await mgr.get(name)),
    },
    'conformance remote name=module,type=CephString name=method,type=CephString name=argument,type=CephString': {
      desc: 'Call a method of another module with one argument', perm: 'r',
      handler: async ({ module, method, argument }, mgr) => JSON.stringify(await mgr.remote(module, method, [argument])),
    },
    'conformance send name=word,type=CephString': {
      desc: 'Send a command to the monitors and answer as they do', perm: 'r', handler: ({ word }, mgr) => mgr.sendCommand({ prefix: word }),
    },
    'conformance authorized name=pool,type=CephString': {
      desc: 'Tell whether the caller is allowed to use a pool', perm: 'r',
      handler: async ({ pool }, mgr, call) => JSON.stringify(await call.isAuthorized({ pool })),
    },
    'conformance health': {
      desc: 'Raise a health check', perm: 'rw',
      handler: (args, mgr) => mgr.setHealthChecks({ CONFORMANCE: { severity: 'warning', summary: 'one thing', count: 1, detail: ['a detail'] } }),
    },
    'conformance call name=python,type=CephString name=javascript,type=CephString name=dotnet,type=CephString': {
      desc: 'Call the SDK', perm: 'rw',
      handler: async ({ javascript }, mgr) => JSON.stringify(await new Function('mgr', `return ${javascript}`)(mgr) ?? null),
    },
    'conformance placement': {
      desc: 'Use the placement model', perm: 'r',
      handler: async (args, mgr) => placementReport(await mgr.placementModel()),
    },
    'conformance log': {
      desc: 'Write one line of each level', perm: 'r',
      handler(args, mgr) {
        mgr.log.debug('one');
        mgr.log.info('two');
        mgr.log.warning('three');
        mgr.log.error('four');
      },
    },
    'conformance flood name=lines,type=CephInt': {
      desc: 'Write that many lines', perm: 'r',
      handler({ lines }, mgr) {
        for (let line = 0; line < lines; line++) {
          mgr.log.info('line %d', line);
        }
      },
    },
    'conformance measure name=metric,type=CephString name=value,type=CephFloat name=kind,type=CephString,req=false': {
      desc: 'Update a metric', perm: 'r',
      handler({ metric, value, kind }, { metrics }) {
        const updates = {
          events_total: () => metrics.events_total.inc({ kind }, value),
          level: () => metrics.level.set(value),
          wait_seconds: () => metrics.wait_seconds.observe(value),
        };
        updates[metric]();
      },
    },
    'conformance forget name=kind,type=CephString': {
      desc: 'Remove a series', perm: 'r', handler: ({ kind }, mgr) => mgr.metrics.events_total.remove({ kind }),
    },
    'conformance call_route': {
      desc: 'Call a route of another module', perm: 'rw',
      async handler(args, mgr) {
        const request = { query: { q: '1' }, headers: { 'X-Trace': 't2' }, body: 'hi', caller: 'admin', mayWrite: true };
        const { status, headers, body } = await mgr.callRoute('other', 'POST', '/things', request);
        return `${status} ${headers['content-type']} ${body.toString()}`;
      },
    },
    'conformance findings': {
      desc: 'Return findings', perm: 'r',
      handler: () => new Findings([{
        severity: 'warning', text: 'is small', title: 'SIZE', subject: 'rbd', evidence: ['One.'], affects: 'All.', advice: 'Grow.',
        link: 'L', fix: 'ceph -s', effect: 'None.', more: '2 more', args: { pool: 'rbd' },
      }], {
        headline: 'Checked', severity: 'ok', context: ['Now'], summary: ['Done'],
        sections: [{ title: 'Notes', lines: ['A'] }, { table: new Table({ n: 'number' }, [{ n: 1 }]), chart: 'bars' }],
        incomplete: 'No data.', failOn: 'warning', failure: 'bad', stdout: '[1]',
      }),
    },
    'conformance table': {
      desc: 'Return a table', perm: 'r',
      handler: () => new Table(
        { name: 'text', count: 'number', used: { kind: 'bytes', title: 'SPACE' }, full: 'percent', age: 'duration', seen: 'time' },
        [{ name: 'a', count: 3, used: 1536, full: 0.5, age: 90, seen: new Date(1732000000_000) }, { name: 'b' }]),
    },
    'conformance login name=token,type=CephString': {
      desc: 'Compare a secret argument with a secret option', perm: 'r', secretArgs: ['token'],
      handler: ({ token }, mgr) => String(token === mgr.options.token),
    },
    'conformance advise': {
      desc: 'Raise a health check with advice', perm: 'rw',
      handler: (args, mgr) =>
        mgr.setHealthChecks({ ADVISED: { summary: 'one thing', explanation: 'Why it matters.', remedy: 'What to do.' } }),
    },
    'conformance seen': {
      desc: 'List what the module was told', perm: 'r', handler: () => JSON.stringify(seen),
    },
    'conformance end': {
      desc: 'Let serve return', perm: 'rw', handler: () => serving.resolve(),
    },
    'conformance fault': {
      desc: 'Let serve fail', perm: 'rw', handler: () => serving.reject(new Error('serve broke')),
    },
  },

  notify: {
    async osd_map(event, mgr) {
      seen.push(`osd_map ${(await mgr.get('osd_map')).epoch}`);
    },
    clog({ id }) {
      seen.push(`clog ${id.message}`);
    },
  },

  methods: {
    add: { readOnly: true, handler: ([a, b]) => a + b },
    set_level: ([value], mgr) => mgr.metrics.level.set(value),
    fail() {
      throw new Error('remote broke');
    },
  },

  async serve(mgr, signal) {
    const stopped = new Promise((resolve) => signal.addEventListener('abort', resolve));
    await Promise.race([serving.promise, stopped]);
  },

  configNotify(changed, mgr) {
    mgr.log.info('config');
    if (mgr.options.interval === 13) {
      throw new Error('options broke');
    }
  },

  shutdown(mgr, reason) {
    mgr.log.info('shutting down');
    handedOver.reason = reason;
  },

  migrateStore: (fromVersion, mgr) => mgr.store.set('migrated', `${mgr.store.get('key')} from ${fromVersion}`),

  exportState: () => handedOver,

  importState(state) {
    if (typeof state !== 'object') {
      throw new Error('state broke');
    }
    handedOver.imported = state;
  },
});
