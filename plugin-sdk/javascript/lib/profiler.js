'use strict';

// Collects the samples for `ceph module profile`; see protocol/profiling.md. The watchdog's worker loads this file at the first request.
// It inspects the main thread from outside, which also works while the module is in an endless loop.
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { setTimeout: delay } = require('node:timers/promises');
const { parentPort } = require('node:worker_threads');
const { SampleSet } = require('./sample-set.js');

const CPU_INTERVAL_MS = 5;
const MIN_SESSION_MS = 1000;
const CPU_MAX_DEPTH = 255; // V8's limit.
const HEAP_INTERVAL_BYTES = 32 * 1024;
const HEAP_POLL_MS = 50;
const HEAP_GROWTH_SHARE = 1 / 16;
const ENOTSUP = -95;

// What a node of a call tree takes while it is passed to this thread as JSON, with the garbage of earlier readings.
const CPU_NODE_BYTES = 4096;
const HEAP_NODE_BYTES = 4096;

/** @typedef {import('node:inspector/promises').Session} Session */
/** @typedef {import('./sample-set.js').Limits & {kind: 'stacks' | 'cpu' | 'memory', duration_ms: number, max_bytes: number}} Request */
/** @typedef {(ms: number) => Promise<boolean>} Wait Waits at most until the end of the profile, and returns whether it continues. */
/** @typedef {(session: Session, request: Request, wait: Wait) => Promise<InstanceType<typeof SampleSet>>} Collector */

/** @type {Map<number, AbortController>} */
const running = new Map();
let incompleteLine = '';
/** @type {net.Socket | undefined} */
let output;

/** @type {Collector} */
async function stacks(session, request) {
  const urls = new Map();
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  const paused = once(session, 'Debugger.paused');
  await session.post('Debugger.enable');
  await session.post('Debugger.pause');
  parentPort?.postMessage(null); // An idle thread pauses only at its next statement.
  /** @type {import('node:inspector').Debugger.CallFrame[]} */
  const frames = (await paused)[0].params.callFrames;
  await session.post('Debugger.disable'); // This also resumes the thread.
  const stack = frames.map(({ functionName, location }) => (
    { functionName, url: urls.get(location.scriptId) ?? '', lineNumber: location.lineNumber }));
  const isIdle = stack.every(({ url }) => url.startsWith('node:'));
  const samples = new SampleSet(request);
  samples.add(isIdle ? [] : stack.slice(0, request.max_depth), 1, 'main');
  return samples;
}

/**
 * The profiler does not know the code that V8 has optimized before the session, and would count its time for the caller.
 * Starting precise coverage makes V8 optimize all code again, now in sight of the profiler. That slows the module for a moment.
 * @param {Session} session
 */
async function discardOptimizedCode(session) {
  await session.post('Profiler.startPreciseCoverage', {});
  await session.post('Profiler.stopPreciseCoverage');
}

/**
 * V8 keeps a node for each distinct call path, and cannot report how many it has. So it samples in sessions that fit in the budget even
 * if every sample has a new path of the greatest depth. A small budget lowers the rate, because each start of a session pauses the module.
 * @type {Collector}
 */
async function cpu(session, request, wait) {
  const perSession = Math.max(1, request.max_bytes / (CPU_MAX_DEPTH * CPU_NODE_BYTES));
  const sessionMs = Math.max(MIN_SESSION_MS, perSession * CPU_INTERVAL_MS);
  const samples = new SampleSet(request);
  const maxResident = process.memoryUsage.rss() + request.max_bytes;
  await session.post('Profiler.enable');
  await session.post('Profiler.setSamplingInterval', { interval: Math.ceil(1000 * sessionMs / perSession) });
  for (let continues = true; continues && !samples.truncated;) {
    await session.post('Profiler.start');
    await discardOptimizedCode(session);
    continues = await wait(sessionMs);
    const { profile } = await session.post('Profiler.stop');
    const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
    const interval = (profile.endTime - profile.startTime) / (profile.samples?.length || 1);
    samples.addTree(
      profile.nodes[0],
      (node) => (node.children ?? []).flatMap((id) => nodes.get(id) ?? []),
      (node) => (node.callFrame.functionName === '(idle)' ? 0 : Math.round((node.hitCount ?? 0) * interval)));
    samples.truncated = continues && (samples.isFull || process.memoryUsage.rss() > maxResident);
  }
  return samples;
}

/**
 * V8's tree of call paths cannot be emptied without losing the allocations, and reading it takes many times its size. So it is read
 * whenever it may have doubled, and the profile ends when twice the last reading would not fit in the budget.
 * @type {Collector}
 */
async function memory(session, request, wait) {
  await session.post('HeapProfiler.startSampling', { samplingInterval: HEAP_INTERVAL_BYTES });
  const started = performance.now();
  for (let readAt = HEAP_POLL_MS, resident = process.memoryUsage.rss(); ;) {
    const continues = await wait(HEAP_POLL_MS);
    const elapsed = performance.now() - started;
    if (continues && elapsed < readAt && process.memoryUsage.rss() - resident < request.max_bytes * HEAP_GROWTH_SHARE) {
      continue;
    }
    const { profile } = await session.post('HeapProfiler.getSamplingProfile'); // V8 collects garbage first, so only survivors remain.
    const samples = new SampleSet(request);
    const nodes = samples.addTree(profile.head, (node) => node.children, (node) => node.selfSize);
    samples.truncated = continues && 2 * nodes * HEAP_NODE_BYTES > request.max_bytes;
    if (!continues || samples.truncated) {
      return samples; // Closing the session stops the sampling without another reading.
    }
    [readAt, resident] = [2 * elapsed, process.memoryUsage.rss()];
  }
}

/** @param {Request} request @param {AbortSignal} signal */
async function collect(request, signal) {
  const { Session } = require('node:inspector/promises'); // This throws if Node.js was built without the inspector.
  const session = new Session();
  /** @type {number | undefined} */
  let end;
  /** @type {Wait} */
  const wait = (ms) => {
    end ??= performance.now() + request.duration_ms;
    const left = Math.max(0, end - performance.now());
    return delay(Math.min(ms, left), left > ms, { signal }).catch(() => false);
  };
  session.connectToMainThread();
  try {
    return (await { stacks, cpu, memory }[request.kind](session, request, wait)).toResult();
  } finally {
    session.disconnect();
  }
}

/** @param {number} id @param {Request} request @param {string} responses */
async function respond(id, request, responses) {
  const cancellation = new AbortController();
  running.set(id, cancellation);
  const outcome = await collect(request, cancellation.signal).then(
    (result) => ({ result }),
    (error) => ({ error: { code: -32000, message: error.message, data: { errno: ENOTSUP } } }));
  running.delete(id);

  // A blocking write could keep this thread from noticing that the host has exited.
  output ??= new net.Socket({ fd: fs.openSync(responses, 'r+'), readable: false });
  output.write(`${JSON.stringify({ jsonrpc: '2.0', id, ...outcome })}\n`);
}

/** @param {string} text What has arrived on the request pipe. @param {string} responses The path of the response pipe. */
function receive(text, responses) {
  const lines = (incompleteLine + text).split('\n');
  incompleteLine = lines.pop() ?? '';
  for (const { id, method, params } of lines.map((line) => JSON.parse(line))) {
    if (method === 'cancel') {
      running.get(params.id)?.abort();
    } else {
      respond(id, params, responses).catch(() => { /* The host has removed the pipe, so nobody waits for the response. */ });
    }
  }
}

module.exports = { receive };
