// Times the store's calls in JavaScript. See ../../Store/store.py.
import assert from 'node:assert';
import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { env } from 'node:process';
import { defineModule } from 'mgrp';

/** @param {number} number */
const keyOf = (number) => `item/${String(number).padStart(6, '0')}`;

export default defineModule({
  commands: {
    [`${env.MGRP_MODULE} name=operation,type=CephString name=keys,type=CephInt`]: {
      desc: 'Return the seconds that an operation takes',
      /** @param {Record<string, any>} args @param {import('mgrp').Mgr} mgr */
      async handler({ operation, keys }, mgr) {
        const value = randomBytes(16).toString('hex');
        /** @param {Omit<import('mgrp').Store, 'transaction'>} store */
        async function write(store) {
          for (let number = 0; number < keys; number++) {
            await store.set(keyOf(number), value);
          }
        }

        const began = performance.now();
        if (operation === 'read') {
          assert(Array.from({ length: keys }, (_, number) => mgr.store.get(keyOf(number))).every(Boolean));
        } else if (operation === 'list') {
          assert.equal(mgr.store.entries('item/0005').length, keys);
        } else if (operation === 'write') {
          await write(mgr.store);
        } else if (operation === 'transaction') {
          await mgr.store.transaction(write);
        }
        return String((performance.now() - began) / 1000);
      },
    },
  },
});
