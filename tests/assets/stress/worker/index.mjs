// The module that loads its host, the monitors and its own process. loads.py checks the replies.
import { once } from 'node:events';
import { connect } from 'node:net';
import { JobStep, defineModule } from 'mgrp';
import { STEP } from './step.mjs';

const JOBS = 16;

/** @param {number} length */
const range = (length) => Array.from({ length }, (_, index) => index);

const readImports = () => STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP && STEP;

export default defineModule({
  commands: {
    'worker start': {
      async handler(_, mgr) {
        for (const key of range(JOBS)) await mgr.jobs.start('count', { key: String(key), state: 0 });
      },
    },

    'worker health name=count,type=CephInt name=value,type=CephString': {
      async handler({ count, value }, mgr) {
        await mgr.setHealthChecks(Object.fromEntries(range(count).map((n) => [`WORKER_${n}`, { severity: 'warning', summary: value }])));
      },
    },

    // Sends all commands at once.
    'worker relay name=commands,type=CephString': {
      async handler({ commands }, mgr) {
        const replies = await Promise.all(JSON.parse(commands).map((command) => mgr.sendCommand(command)));
        return JSON.stringify(replies.map((reply) => (reply.retval === 0 ? reply.stdout : reply)));
      },
    },

    // Computes while it downloads. The socket's thread allocates for the data, and so suspends the thread that runs JavaScript.
    'worker download name=port,type=CephInt': {
      async handler({ port }) {
        let bytes = 0;
        const socket = connect(port, '127.0.0.1').on('data', (data) => {
          for (let step = 0; step < 100; step++) {
            if (readImports() !== 3) throw new Error('an imported constant has changed');
          }
          bytes += data.length;
        });
        await once(socket, 'close');
        return String(bytes);
      },
    },

    'worker match name=pattern,type=CephString name=words,type=CephString': {
      handler({ pattern, words }) {
        const expression = new RegExp(pattern);
        return JSON.stringify(JSON.parse(words).filter((word) => expression.test(word)).sort());
      },
    },
  },

  jobs: {
    count: { step: (_, job) => JobStep.next({ state: job.state + 1, afterSeconds: 1 }) },
  },
});
