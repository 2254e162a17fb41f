// The JavaScript probe. See ../probes.py.
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { JobStep, defineModule } from 'mgrp';

/** @typedef {import('mgrp').Mgr} Mgr */

const probe = JSON.parse(readFileSync(new URL('probe.json', import.meta.url), 'utf8'));
const run = randomUUID();
/** @type {{version: string, store?: string, started?: number}} */
const state = { version: probe.version };

/** @param {Mgr} mgr @param {string} event */
const record = (mgr, event) => appendFileSync(`${probe.traces}/${probe.name}.${mgr.id}.${run}`, `${Date.now()} ${event}\n`);
/** @param {Mgr} mgr */
const readOptions = ({ options }) => ({ option: options.option, secret: options.secret });
/** @param {AbortSignal} signal */
const pause = (signal) => setTimeout(probe.interval_ms, null, { signal }).catch(() => {});

export default defineModule({
  options: { option: { default: '0' }, secret: { default: '0', secret: true } },

  load(mgr) {
    Object.assign(state, { store: mgr.store.get('value'), loaded: readOptions(mgr) }, readOptions(mgr));
  },

  configNotify(changed, mgr) {
    Object.assign(state, readOptions(mgr));
  },

  commands: {
    [`${probe.name} name=action,type=CephString name=value,type=CephString,req=false`]: {
      /** @param {Record<string, any>} args @param {Mgr} mgr */
      async handler({ action, value }, mgr) {
        if (action === 'store') {
          await mgr.store.set('value', value);
          state.store = value;
        } else if (action === 'job') {
          await mgr.jobs.start('count', { key: value, state: 1 });
        }
        return state;
      },
    },
  },

  jobs: {
    count: {
      step(mgr, job) {
        record(mgr, `step ${job.key} ${job.state}`);
        return job.state === probe.steps ? JobStep.done() : JobStep.next({ state: job.state + 1, afterSeconds: 1 });
      },
    },
  },

  async serve(mgr, signal) {
    if (probe.broken) {
      throw new Error('this version is broken');
    }
    state.started = Date.now();
    while (!signal.aborted) {
      record(mgr, 'sending');
      if ((await mgr.sendCommand(probe.change)).retval === 0) {
        record(mgr, 'changed');
      }
      await pause(signal);
    }
    record(mgr, 'stopping');
  },

  async serveStandby(mgr, signal) {
    record(mgr, 'standby');
    while (!signal.aborted) {
      await pause(signal);
    }
    record(mgr, 'stopping');
  },
});
