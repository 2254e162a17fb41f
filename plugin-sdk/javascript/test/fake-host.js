'use strict';

const { spawn } = require('node:child_process');
const fs = require('node:fs');
const net = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { isDeepStrictEqual } = require('node:util');

const RUNNER = path.join(__dirname, '..', 'runner.mjs');
const LIMIT_MS = 60_000;
const Kind = { MESSAGE: 1, PART: 2, END: 3, ABORT: 4, CREDIT: 5, CANCEL: 6 };

/** Writes a plugin folder: `{ 'index.mjs': '…' }`. */
function pluginFolder(t, files) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'mgrp-js-'));
  t.after(() => fs.rmSync(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    fs.writeFileSync(path.join(folder, name), text);
  }
  return folder;
}

/** The files of a module whose definition has these members, given as source text. */
function moduleWith(members) {
  return { 'index.mjs': `
    import assert from 'node:assert/strict';
    import { CommandError, EventStream, RouteError, RouteResponse, Table, defineModule } from 'mgrp';
    export default defineModule({ ${members} });` };
}

/** Plays the host for one real runner process. */
class FakeHost {
  #nextId = 1;
  #waiting = new Map();
  #watchers = new Set();

  /** What answers the runner's calls: by method, from params to result. A thrown `{errno, message}` is an error answer. */
  answers = { hello: () => ({ protocol: 1 }) };
  calls = [];
  frames = [];
  logs = [];
  dropped = 0;
  notifications = [];
  stderr = '';

  static async start(t, files, { answers = {}, env = {} } = {}) {
    const host = new FakeHost();
    Object.assign(host.answers, answers);
    host.folder = typeof files === 'string' ? files : pluginFolder(t, files);
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'mgrp-sock-'));
    const socket = path.join(directory, 's');
    const server = net.createServer((connection) => host.#accept(connection)).listen(socket);
    await limited(new Promise((resolve) => server.once('listening', resolve)), 'listening');
    host.child = spawn(process.execPath, [RUNNER], {
      env: { PATH: process.env.PATH, MGRP_SOCKET: socket, MGRP_TOKEN: 'secret', MGRP_MODULE: 'probe', MGRP_PATH: host.folder, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    host.child.stderr.on('data', (text) => {
      host.stderr += text;
      host.#look();
    });
    host.exited = new Promise((resolve) => host.child.once('close', (code, signal) => resolve({ code, signal })));
    t.after(async () => {
      host.connection?.destroy();
      host.child.kill('SIGKILL');
      await host.exited;
      server.close();
      fs.rmSync(directory, { recursive: true, force: true });
    });
    return host;
  }

  async initialize(params = {}) {
    await this.until(() => this.calls.some((call) => call.method === 'hello'));
    return this.request('initialize', {
      protocol: 1, module: 'probe', path: this.folder, entry: null, class: null, mgr_id: 'x', fsid: 'f',
      ceph_version: 'ceph version 16.2.15', release: 'pacific', options: { log_level: 'debug' }, store: {}, documents: 'shared',
      limits: { message_bytes: 16777216, reply_bytes: 16777216, concurrency: 8 }, data_dir: this.folder, ...params,
    });
  }

  /** Starts, initializes and starts the module. */
  static async running(t, files, options = {}) {
    const host = await FakeHost.start(t, files, options);
    host.declarations = await host.initialize(options.initialize);
    await host.request('start', {});
    return host;
  }

  /** Starts a module in which `evaluate` runs functions. */
  static evaluating(t, members = '', options = {}) {
    const evaluate = "commands: { evaluate: { handler: async (args, mgr, call) => [await eval(`(${call.inbuf})`)(mgr)] } }";
    return FakeHost.running(t, moduleWith(`${evaluate}, ${members}`), options);
  }

  /** Calls a function with `mgr` in the runner's process. It is sent as text, so it sees only the imports of `moduleWith`. */
  async evaluate(action) {
    const { retval, stdout, stderr } = await this.command('evaluate', { inbuf: String(action) });
    if (retval !== 0) {
      throw new Error(stderr);
    }
    return JSON.parse(stdout)[0];
  }

  request(method, params, id = this.#nextId++) {
    const answer = new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
    this.#send({ jsonrpc: '2.0', id, method, params });
    return limited(answer, `the answer to ${method}`);
  }

  command(cmd, more = {}) {
    return this.request('command', { cmd: typeof cmd === 'string' ? { prefix: cmd } : cmd, inbuf: '', session: 7, deadline_ms: 30000, ...more });
  }

  /**
   * The result of a frame also has `bytes`, `body` as text and, if that is its type, `json`; or else the number of its `stream`.
   * @param signature The method and path as the module has declared them.
   */
  route(signature, { body = '', stream = 0, id = this.#nextId++, ...more } = {}) {
    const [method, route] = signature.split(' ');
    const answer = new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
    const params = { method, route, path: route, caller: 'test', deadline_ms: 30000, ...more };
    this.sendFrame(Kind.MESSAGE, stream, { jsonrpc: '2.0', id, method: 'route', params }, body);
    return limited(answer, `the answer to ${signature}`);
  }

  sendFrame(kind, stream, head, data = '') {
    const parts = [Buffer.from([0xff, kind, ...Array(12).fill(0)]), Buffer.from(JSON.stringify(head) ?? ''), Buffer.from(data)];
    [stream, parts[1].length, parts[2].length].forEach((number, index) => parts[0].writeUInt32LE(number, 2 + 4 * index));
    this.connection.write(Buffer.concat(parts));
  }

  /** Removes and returns the stream's first frame of one of these kinds. */
  async nextFrame(stream, ...kinds) {
    const isWanted = (frame) => frame.stream === stream && kinds.includes(frame.kind);
    await this.until(() => this.frames.some(isWanted));
    return this.frames.splice(this.frames.findIndex(isWanted), 1)[0];
  }

  schedule(name, more = {}) {
    return this.request('schedule', { name, due: 0, previous: null, trigger: 'timer', ...more });
  }

  async remote(method) {
    return (await this.request('remote', { caller: 'test', method, args: [] })).value;
  }

  /** The series as the runner has last sent it, or undefined if it was never sent or is removed. */
  series(name, labels = []) {
    const isWanted = (series) => series.name === name && isDeepStrictEqual(series.labels, labels);
    const last = this.notifications.findLast(({ method, params }) => method === 'metrics' && [...params.series, ...params.removed].some(isWanted));
    return last?.params.series.find(isWanted);
  }

  /** The parameters of the runner's calls of a method. */
  paramsOf(method) {
    return this.calls.filter((call) => call.method === method).map((call) => call.params);
  }

  notify(method, params) {
    this.#send({ jsonrpc: '2.0', method, params });
  }

  /** Waits until the condition holds; it is tested again whenever the runner has said something. */
  until(condition) {
    return limited(new Promise((resolve) => {
      const look = () => {
        if (condition()) {
          this.#watchers.delete(look);
          resolve();
        }
      };
      this.#watchers.add(look);
      look();
    }), `${condition}`);
  }

  #accept(connection) {
    this.connection = connection;
    connection.on('error', () => {});
    let rest = Buffer.alloc(0);
    connection.on('data', (chunk) => {
      rest = Buffer.concat([rest, chunk]);
      for (let length; (length = rest[0] === 0xff ? this.#readFrame(rest) : this.#readLine(rest)) > 0;) {
        rest = rest.subarray(length);
      }
    });
  }

  /** Returns its length, or 0 if it is incomplete. */
  #readLine(bytes) {
    const length = bytes.indexOf('\n') + 1;
    if (length > 0) {
      this.#receive(JSON.parse(bytes.toString('utf8', 0, length)));
    }
    return length;
  }

  #readFrame(bytes) {
    if (bytes.length < 14 || bytes.length < 14 + bytes.readUInt32LE(6) + bytes.readUInt32LE(10)) {
      return 0;
    }
    const [kind, stream, headEnd] = [bytes[1], bytes.readUInt32LE(2), 14 + bytes.readUInt32LE(6)];
    const head = JSON.parse(bytes.toString('utf8', 14, headEnd) || '{}');
    const data = bytes.subarray(headEnd, headEnd + bytes.readUInt32LE(10));
    if (kind === Kind.MESSAGE) {
      const isJson = head.result.headers['content-type'] === 'application/json' && data.length > 0;
      const content = stream === 0 ? { bytes: data, body: String(data), ...(isJson && { json: JSON.parse(data) }) } : { stream };
      this.#receive({ ...head, result: { ...head.result, ...content } });
    } else {
      this.frames.push({ kind, stream, head, data });
      this.#look();
    }
    return headEnd + data.length;
  }

  #receive(message) {
    if (message.method === 'log') {
      this.logs.push(...message.params.lines);
      this.dropped += message.params.dropped;
    } else if (message.method !== undefined && message.id === undefined) {
      this.notifications.push(message);
    } else if (message.method !== undefined) {
      this.#answer(message);
    } else {
      const waiting = this.#waiting.get(message.id);
      if (message.error) {
        waiting?.reject(Object.assign(new Error(message.error.message), { code: message.error.code, data: message.error.data }));
      } else {
        waiting?.resolve(message.result);
      }
    }
    this.#look();
  }

  #look() {
    for (const look of this.#watchers) {
      look();
    }
  }

  #answer({ id, method, params }) {
    this.calls.push({ method, params });
    try {
      this.#send({ jsonrpc: '2.0', id, result: (this.answers[method] ?? (() => ({})))(params) });
    } catch ({ errno, message }) {
      this.#send({ jsonrpc: '2.0', id, error: { code: -32000, message, data: { errno } } });
    }
  }

  #send(message) {
    this.connection.write(`${JSON.stringify(message)}\n`);
  }
}

/** Fails when the promise takes longer than any of these tests may. */
function limited(promise, what) {
  let timer;
  const late = new Promise((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`waited ${LIMIT_MS} ms for ${what}`)), LIMIT_MS);
    timer.unref(); // What a test does not wait for to the end keeps nobody.
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

module.exports = { FakeHost, Kind, moduleWith, pluginFolder, limited };
