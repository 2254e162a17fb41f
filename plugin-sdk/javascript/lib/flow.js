'use strict';

// Follows a request or a transaction's function across `await` and timers. On Jint, a built-in file replaces this one.

const { AsyncLocalStorage, createHook } = require('node:async_hooks');
const { collectGarbage } = require('./garbage.js');

/**
 * @typedef {object} Flow What the running code is a part of.
 * @property {object} [cause] The request of the host, as the protocol's `cause`.
 * @property {number[]} [within] The transactions that have caused that request.
 * @property {{id: number, isRunning: boolean}} [transaction] The transaction whose function has started the code.
 * @property {(error: unknown) => boolean} [handleUncaught] Returns true if the error fails only this flow, and not the module.
 */

const WORK = new Set(['PROMISE', 'Timeout', 'Immediate', 'FSREQCALLBACK']);

/** @type {AsyncLocalStorage<Flow>} */
const storage = new AsyncLocalStorage();

const currentFlow = () => storage.getStore();

/** @template T @param {Flow} flow @param {() => T} action */
const runInFlow = (flow, action) => storage.run(flow, action);

/**
 * Notes the work that a flow starts. That slows down every promise of the process until `stop` is called.
 * @param {Flow} flow @param {object} target
 */
function watchFlow(flow, target) {
  const reference = new WeakRef(target);
  /** @type {Map<number, {hasRef?(): boolean} | undefined>} By async ID. Only timers are kept, so that a promise can be collected. */
  const pending = new Map();
  /** @param {number} id */
  const finish = (id) => void pending.delete(id);
  const hook = createHook({
    init(id, type, trigger, resource) {
      if (WORK.has(type) && currentFlow() === flow) {
        pending.set(id, type === 'PROMISE' ? undefined : resource);
      }
    },
    promiseResolve: finish,
    destroy: finish,
  }).enable();
  return {
    /** Whether the flow has a promise that is not settled, or a timer that is not cleared. */
    isPending: () => [...pending.values()].some((work) => work?.hasRef?.() ?? true),
    /** Whether any code can still use the target. It takes a full garbage collection. */
    isReachable() {
      collectGarbage();
      return reference.deref() !== undefined;
    },
    stop: () => void hook.disable(),
  };
}

/**
 * Counts a call of the host as work of the current flow. Only Jint needs that, because `watchFlow` sees every promise here.
 * @template T @param {Promise<T>} call
 */
const noteCall = (call) => call;

module.exports = { currentFlow, runInFlow, watchFlow, noteCall };
