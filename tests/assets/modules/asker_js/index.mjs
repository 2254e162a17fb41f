// Sends commands and reports what it knows of their results when it is notified.
import { defineModule } from 'mgrp';

let isComplete = false;
/** @type {(wasComplete: boolean) => void} */
let notified = () => {};

export default defineModule({
  commands: {
    'asker early name=send,type=CephString': {
      desc: 'Count the notifications that arrive before their result',
      perm: 'r',
      async handler({ send }, mgr) {
        let count = 0;
        for (let number = 0; number < 200; number++) {
          isComplete = false;
          const seen = new Promise((resolve) => { notified = resolve; });
          const sent = mgr.sendCommand(String(send), { tag: String(number) }).catch(() => null).then(() => { isComplete = true; });
          count += await seen ? 0 : 1;
          await sent;
        }
        return String(count);
      },
    },
    'asker nested name=depth,type=CephInt': {
      desc: 'Send a command with so many nested arrays, and print the error',
      perm: 'r',
      handler({ depth }, mgr) {
        let x = /** @type {unknown[]} */ ([]);
        for (let level = 1; level < Number(depth); level++) {
          x = [x];
        }
        return mgr.sendCommand({ prefix: 'osd dump', x }).then((reply) => reply.stderr, (error) => error.message);
      },
    },
  },
  notify: { command() { notified(isComplete); } },
});
