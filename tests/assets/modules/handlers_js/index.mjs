// Every kind of handler does what the store's key "case" names. See HandlerContractTests.
import { CommandError, defineModule, Findings, JobStep, Table, Tables } from 'mgrp';

const ROWS = [{ name: 'a', price: 12.5 }, { name: 'b', price: 2.675 }];
const plain = new Table({ name: 'text', price: 'number' }, ROWS);
const summed = new Table({ name: 'text', price: { kind: 'number', decimals: 2, total: true } }, ROWS, { title: 'Prices' });

/** @type {Record<string, any>} */
const RESULTS = {
  text: 'hello',
  nothing: undefined,
  reply: { retval: 0, stdout: 'hello', stderr: 'a note' },
  error: { retval: -2, stderr: 'no such tenant' },
  object: { up: true },
  table: plain,
  total: summed,
  tables: new Tables({ plain, summed }),
  invalid: new Table({ price: { kind: 'number', total: true } }),
  findings: new Findings([{ severity: 'info', subject: 'osd.1', text: 'is old' }]),
};
const stepped = new Set();

/** @param {import('mgrp').Mgr} mgr */
async function act(mgr) {
  const name = mgr.store.get('case') ?? '';
  if (name === 'throw') {
    throw new Error('it broke');
  }
  if (name === 'refuse') {
    throw new CommandError('ENOENT', 'no such tenant');
  }
  while (mgr.store.get('case') === 'hang') {
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  return RESULTS[name];
}

export default defineModule({
  commands: {
    case: { desc: 'Show the case', perm: 'r', handler: (args, mgr) => mgr.store.get('case') },
    act: { desc: 'Act as a command', perm: 'r', handler: (args, mgr) => act(mgr) },
    'begin name=key,type=CephString': { desc: 'Start the job', handler: ({ key }, mgr) => mgr.jobs.start('walk', { key }) },
  },
  routes: {
    'GET /act': { handler: (request, mgr) => act(mgr) },
    'POST /echo': { handler: (request) => request.text() },
  },
  schedules: { tick: { cron: '0 0 29 2 *', timeoutSeconds: 4321, handler: act } },
  jobs: {
    walk: {
      async step(mgr, { key }) {
        if (key === 'error') {
          return JobStep.blocked('no such tenant');
        }
        if (!stepped.has(key)) { // A retry must not count as a failure of a later case.
          stepped.add(key);
          await act(mgr);
        }
        return JobStep.done('hello');
      },
    },
  },
  methods: { ask: (args, mgr) => act(mgr) },
  notify: { osd_map: (event, mgr) => act(mgr) },
  configNotify: (changed, mgr) => act(mgr),
});
