'use strict';

// Collects the samples for `ceph module profile`; see protocol/profiling.md. The watchdog's worker loads this file at the first request.
// It inspects the main thread from outside, which also works while the module is in an endless loop.
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { setTimeout: delay } = require('node:timers/promises');
const { fileURLToPath } = require('node:url');
const { parentPort } = require('node:worker_threads');

const CPU_INTERVAL_US = 5000;
const HEAP_INTERVAL_BYTES = 32 * 1024;
const ENOTSUP = -95;

/** @typedef {import('node:inspector/promises').Session} Session */
/** @typedef {{kind: 'stacks' | 'cpu' | 'memory', duration_ms: number, max_depth: number, max_samples: number}} Request */
/** @typedef {{functionName: string, url: string, lineNumber: number}} Frame */
/** @typedef {{stack: Frame[], value: number, thread?: string}} Sample */
/** @typedef {(session: Session, request: Request, wait: () => Promise<unknown>) => Promise<Sample[]>} Collector */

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
  return [{ thread: 'main', stack: isIdle ? [] : stack.slice(0, request.max_depth), value: 1 }];
}

/** @type {Collector} */
async function cpu(session, request, wait) {
  await session.post('Profiler.enable');
  await session.post('Profiler.setSamplingInterval', { interval: CPU_INTERVAL_US });
  await session.post('Profiler.start');
  await wait();
  const { profile } = await session.post('Profiler.stop');
  const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
  const interval = (profile.endTime - profile.startTime) / (profile.samples?.length || 1);
  return flatten(
    profile.nodes[0],
    request,
    (node) => (node.children ?? []).flatMap((id) => nodes.get(id) ?? []),
    (node) => (node.callFrame.functionName === '(idle)' ? 0 : Math.round((node.hitCount ?? 0) * interval)));
}

/** @type {Collector} */
async function memory(session, request, wait) {
  await session.post('HeapProfiler.startSampling', { samplingInterval: HEAP_INTERVAL_BYTES });
  await wait();
  const { profile } = await session.post('HeapProfiler.stopSampling'); // V8 collects garbage first, so only survivors remain.
  return flatten(profile.head, request, (node) => node.children, (node) => node.selfSize);
}

/**
 * One sample for each node of a call tree that has a value of its own.
 * @template {{callFrame: Frame}} Node
 * @param {Node} root @param {Request} request @param {(node: Node) => Node[]} childrenOf @param {(node: Node) => number} valueOf
 * @returns {Sample[]}
 */
function flatten(root, request, childrenOf, valueOf) {
  /** @type {Sample[]} */
  const samples = [];
  /** @param {Node} node @param {Frame[]} callers */
  const visit = (node, callers) => {
    const stack = [node.callFrame, ...callers.slice(0, request.max_depth - 1)];
    if (valueOf(node) > 0) {
      samples.push({ stack, value: valueOf(node) });
    }
    childrenOf(node).forEach((child) => visit(child, stack));
  };
  childrenOf(root).forEach((child) => visit(child, []));
  return samples;
}

/** @param {string} url */
function fileOf(url) {
  if (url.startsWith('data:')) {
    return 'data:'; // The rest is source text, which may contain values.
  }
  return url.startsWith('file:///') ? fileURLToPath(url) : url;
}

/** @param {Sample[]} samples @param {Request} request */
function resultOf(samples, request) {
  /** @type {object[]} */
  const frames = [];
  const indexes = new Map();
  /** @param {Frame} frame */
  const indexOf = ({ functionName, url, lineNumber }) => {
    const key = `${functionName} ${url} ${lineNumber}`;
    if (!indexes.has(key)) {
      indexes.set(key, frames.length);
      const name = functionName.startsWith('RegExp: ') ? '(regular expression)' : functionName; // A pattern may be built from values.
      frames.push({ name: name || '(anonymous)', file: fileOf(url), line: lineNumber + 1 });
    }
    return indexes.get(key);
  };
  const largest = samples.sort((a, b) => b.value - a.value).slice(0, request.max_samples);
  return { samples: largest.map((sample) => ({ ...sample, stack: sample.stack.map(indexOf) })), frames };
}

/** @param {Request} request @param {AbortSignal} signal */
async function collect(request, signal) {
  const { Session } = require('node:inspector/promises'); // This throws if Node.js was built without the inspector.
  const session = new Session();
  const wait = () => delay(request.duration_ms, null, { signal }).catch(() => null);
  session.connectToMainThread();
  try {
    return resultOf(await { stacks, cpu, memory }[request.kind](session, request, wait), request);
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
