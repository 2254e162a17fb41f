// The JavaScript bank. See ../banks.py.
import { defineModule } from 'mgrp';

/** @typedef {import('mgrp').Mgr} Mgr */

const names = ['transfer', 'source', 'destination'].map((name) => `name=${name},type=CephString`).join(' ');

export default defineModule({
  commands: {
    [`bank_javascript transfer ${names} name=amount,type=CephInt name=plain,type=CephBool`]: {
      desc: 'Move an amount between two accounts, once for each ID',
      /** @param {Record<string, any>} args @param {Mgr} mgr */
      handler({ transfer, source, destination, amount, plain }, mgr) {
        /** @param {Omit<import('mgrp').Store, 'transaction'>} store */
        async function move(store) {
          if (store.has(`transfer/${transfer}`)) {
            return 'repeated';
          }
          await store.setJson(source, (store.getJson(source) ?? 0) - amount);
          await store.set(`transfer/${transfer}`, `${source} ${destination} ${amount}`);
          await store.setJson(destination, (store.getJson(destination) ?? 0) + amount);
          return 'stored';
        }
        return plain ? move(mgr.store) : mgr.store.transaction(move);
      },
    },
    'bank_javascript list': {
      desc: 'Read the accounts in one listing',
      /** @param {unknown} args @param {Mgr} mgr */
      handler: (args, mgr) => JSON.stringify(mgr.store.entries('account/').map(([, balance]) => balance)),
    },
    'bank_javascript read': {
      desc: 'Read the accounts one by one in a transaction',
      /** @param {unknown} args @param {Mgr} mgr */
      handler: (args, mgr) => mgr.store.transaction((store) => JSON.stringify(store.keys('account/').map((key) => store.get(key)))),
    },
  },
});
