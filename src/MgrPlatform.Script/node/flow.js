'use strict';

// Replaces the SDK's file, which needs async_hooks and describes these functions.

const native = require('./native');

/** @type {Map<unknown, Set<object>>} For each flow that is being watched, its timers, calls and HTTP requests that have not ended. */
const pending = new Map();

/** @template T @param {unknown} flow @param {() => T} action */
function runInFlow(flow, action) {
  const previous = native.currentFlow();
  native.setFlow(flow);
  try {
    return action();
  } finally {
    native.setFlow(previous);
  }
}

/** @param {object} flow */
function watchFlow(flow) {
  /** @type {Set<object>} */
  const own = new Set();
  pending.set(flow, own);
  return {
    isPending: () => own.size > 0,
    isReachable: () => true, // The engine's caches keep objects alive, so a garbage collection would prove nothing.
    stop: () => void pending.delete(flow),
  };
}

/** @param {unknown} flow */
const workOf = (flow) => pending.get(flow);

/** @template T @param {Promise<T>} call */
function noteCall(call) {
  const work = workOf(native.currentFlow());
  work?.add(call);
  return work === undefined ? call : call.finally(() => work.delete(call));
}

module.exports = { currentFlow: native.currentFlow, runInFlow, watchFlow, noteCall, workOf };
