'use strict';

const { HostError } = require('./errors.js');
const { parseSignature } = require('./commands.js');
const { MARK } = require('./define.js');
const { labelValues } = require('./metrics.js');
const { Runner } = require('./runner.js');
const { rowsAsObjects } = require('./table.js');
const { ArgumentError, bindArguments } = require('./testing/arguments.js');
const { serveRequest } = require('./testing/http.js');
const { findDenial, levelRules, readManifest } = require('./testing/manifest.js');
const { isPgSelection, selectPgFields } = require('./testing/pg-selection.js');
const { checkCall, checkedReply } = require('./testing/rules.js');
const { readSnapshot } = require('./testing/snapshot.js');
const { Timetable, parseDuration } = require('./testing/timetable.js');

const DEFAULT_NOW = '2026-01-01T00:00:00Z';
const MAX_STORED_BYTES = 65536;
const RELEASES = { 16: 'pacific', 17: 'quincy', 18: 'reef', 19: 'squid', 20: 'tentacle' };

/**
 * A host in memory for the tests of one module: it loads the module, answers its calls from plain objects, and remembers
 * what the module told it. Everything crosses it as JSON, as it does in production. See `testing.d.ts`.
 */
class TestHost {
  #runner;
  #nextId = 1;
  #versions = new Map();
  #declarations;
  #logs = [];
  #manifest; // Only a strict host has one.
  #name;
  #now;
  #timetables = [];
  #series = new Map();

  documents = {};
  counters = {};
  metadata = {};
  cephOptions = {};
  options = {};
  store = {};
  health = {};
  progress = {};
  uri = null;
  clusterLog = [];
  sentCommands = [];
  /** The error messages of the calls that the manifest did not allow, also of those that the module caught. */
  denied = [];
  /** Answers to `sendCommand` and `remote`: functions that a test replaces. */
  onCommand = ({ cmd }) => ({ retval: -22, stdout: '', stderr: `the test has no reply for "${cmd.prefix}"` });
  onRemote = ({ module, method }) => { throw new HostError('ENOENT', `the test has no ${module}.${method}`); };
  isAuthorized = () => true;
  /** What `serve` ended with: undefined while it runs, null without an error, else `{message, traceback}`. */
  serveEnded = undefined;

  constructor(definition, manifest, now) {
    this.#manifest = manifest;
    this.#now = now;
    const host = {
      backlog: 0,
      messageBytes: 0,
      call: async (method, params) => copy(await this.#answer(method, copy(params))),
      notify: (method, params) => this.#told(method, copy(params)),
    };
    this.#runner = new Runner(host, definition?.[MARK] === true ? async () => definition : undefined, () => this.#now);
    this.path = typeof definition === 'string' ? definition : process.cwd();
  }

  get mgr() {
    return this.#runner.mgr;
  }

  get declarations() {
    return this.#declarations;
  }

  get now() {
    return new Date(this.#now);
  }

  /** What was logged so far. */
  get logs() {
    this.#runner.log.flush();
    return this.#logs;
  }

  async initialize({ name, entry, rules, fsid = '00000000-0000-0000-0000-000000000000', version = '16.2.15' }) {
    const release = RELEASES[parseInt(version, 10)] ?? 'unknown';
    const limits = { message_bytes: 16777216, reply_bytes: 16777216, concurrency: 8, metric_series: this.#manifest?.limits?.metric_series };
    this.#name = name;
    this.#declarations = copy(await this.#runner.request('initialize', {
      protocol: 1, module: name, path: this.path, entry: entry ?? null, class: null, mgr_id: 'x',
      fsid, ceph_version: `ceph version ${version} (test) ${release} (stable)`, release,
      options: { log_level: 'debug', ...this.options }, store: copy(this.store), documents: 'shared',
      limits, rules, data_dir: this.path,
    }));
    const findOption = (option) => {
      const type = this.#declarations.options.find((declared) => declared.name === option)?.type;
      return type && { type, value: this.mgr.options[option] };
    };
    this.#timetables = this.#declarations.schedules.map((schedule) => new Timetable(schedule, this.#now, findOption));
    this.#runner.metrics.start();
  }

  async start({ state = null } = {}) {
    if (state !== null) {
      await this.#runner.request('import_state', { state: copy(state) });
    }
    await this.#runner.request('start', {});
  }

  async stop(reason = 'exit') {
    const result = await this.#runner.request('shutdown', { deadline_ms: 5000, reason, export_state: reason === 'reload' });
    return result.state;
  }

  /** @param cmd `'hello'`, or with arguments `{prefix: 'hello', person: 'you'}`. */
  async command(cmd, { inbuf = '', session = 1 } = {}) {
    const full = typeof cmd === 'string' ? { prefix: cmd } : cmd;
    const declared = this.#declarations.commands.find((command) => parseSignature(command.cmd).prefix === full.prefix);
    if (declared === undefined) {
      throw new Error(`the module declares no command "${full.prefix}"; arguments go by name: command({ prefix: 'hello', person: 'Ada' })`);
    }
    let bound;
    try {
      bound = this.#manifest === undefined ? copy(full) : bindArguments(declared.cmd, copy(full));
    } catch (error) {
      if (error instanceof ArgumentError) {
        return { retval: -22, stdout: '', stderr: error.message };
      }
      throw error;
    }
    const params = { cmd: bound, inbuf, session, deadline_ms: 30000 };
    const reply = checkedReply(copy(await this.#runner.request('command', params, this.#nextId++)));
    delete reply.failure; // Only the manager reads it.
    return reply.table === undefined ? reply : { ...reply, rows: rowsAsObjects(reply.table) };
  }

  /** Moves the clock, and runs each schedule at the times at which it becomes due. */
  async advance(duration) {
    const end = this.#now + parseDuration(duration);
    for (let next = this.#nextRun(); next?.due <= end; next = this.#nextRun()) {
      this.#now = Math.max(this.#now, next.due);
      await this.#call('schedule', next.timetable.begin(next.due, 'timer'));
    }
    this.#now = end;
  }

  async runSchedule(name) {
    const timetable = this.#timetables.find((candidate) => candidate.name === name);
    if (timetable === undefined) {
      throw new Error(`the module declares no schedule "${name}"`);
    }
    await this.#call('schedule', timetable.begin(this.#now, 'manual'));
  }

  request(method, url, settings = {}) {
    return serveRequest(this.#declarations.routes, { ...settings, method, url }, (params) => this.#call('route', params));
  }

  /** A series as the manager has it: a number, or the count, sum and buckets of a histogram. Undefined if it does not exist. */
  metric(name, labels = {}) {
    const declared = this.#declarations.metrics.find((metric) => metric.name === name);
    if (declared === undefined) {
      throw new Error(`the module declares no metric "${name}"`);
    }
    this.#runner.metrics.flush();
    const { value, counts, sum } = this.#series.get(seriesKey({ name, labels: labelValues(declared, labels) })) ?? {};
    return counts === undefined ? value : { count: counts.reduce((total, count) => total + count), sum, counts };
  }

  #nextRun() {
    const runs = this.#timetables.map((timetable) => ({ timetable, due: timetable.nextDue(this.#now) }));
    return runs.filter((run) => run.due < Infinity).sort((one, other) => one.due - other.due)[0];
  }

  // What a handler throws fails the test, with the handler's own stack.
  async #call(method, params) {
    try {
      return copy(await this.#runner.request(method, params, this.#nextId++));
    } catch (error) {
      error.stack = error.data?.traceback ?? error.stack;
      throw error;
    }
  }

  /** Tells the module, and waits until it has handled it. Sets the document first when there is a value. */
  async notify(type, { id = '', document } = {}) {
    if (document !== undefined) {
      this.setDocument(type, document);
    }
    await this.#runner.request('notify', { type, id: copy(id), version: this.#versions.get(type) });
  }

  setDocument(name, value) {
    this.documents[name] = value;
    this.#versions.set(name, (this.#versions.get(name) ?? 1) + 1);
  }

  setOption(name, value) {
    this.options[name] = String(value);
    this.#runner.notification('options', { set: { [name]: String(value) }, removed: [] });
  }

  remote(method, args = [], kwargs = {}) {
    return this.#runner.request('remote', { caller: 'test', method, args: copy(args), kwargs: copy(kwargs) }, this.#nextId++)
      .then((result) => copy(result.value));
  }

  #told(method, params) {
    if (method === 'log') {
      this.#logs.push(...params.lines);
    } else if (method === 'serve_ended') {
      this.serveEnded = params.error;
    } else if (method === 'metrics') {
      params.removed.forEach((series) => this.#series.delete(seriesKey(series)));
      params.series.forEach((series) => this.#series.set(seriesKey(series), series));
    }
  }

  #answer(method, params) {
    const denial = this.#manifest && findDenial(this.#manifest.capabilities ?? {}, this.#name, method, params);
    if (denial) {
      this.denied.push(`module '${this.#name}' may not ${denial.what}; add ${denial.add} to "capabilities" in its plugin.json`);
      throw new HostError('EACCES', this.denied.at(-1));
    }
    if (this.#manifest && method === 'listen' && this.#manifest.keep_ports !== true) {
      this.denied.push(`'listen' needs "keep_ports": true in the module's plugin.json`);
      throw new HostError('EACCES', this.denied.at(-1));
    }
    checkCall(method, params);
    if (this.#manifest && method === 'set_store' && Buffer.byteLength(params.value ?? '') > MAX_STORED_BYTES) {
      throw new HostError(-27, `the value of '${params.key}' is larger than the monitors' limit of ${MAX_STORED_BYTES} bytes`);
    }
    switch (method) {
      case 'get': return isPgSelection(params.name)
        ? this.#versioned(params, 'pg_stats', selectPgFields(params.name, this.documents.pg_stats))
        : this.#versioned(params, params.name, this.documents[params.name]);
      case 'get_counters': return this.#versioned(params, 'counters', this.counters);
      case 'get_counter': return { samples: this.counters[`${params.type}.${params.id}`]?.samples?.[params.path] ?? [] };
      case 'get_metadata': return { metadata: this.metadata[`${params.type}.${params.id}`] ?? null };
      case 'get_ceph_option': return { value: this.cephOptions[params.name] ?? null };
      case 'set_store': return this.#write('store', this.store, params.key, params.value);
      case 'set_module_option': return this.#write('options', this.options, params.name, params.value);
      case 'set_health_checks': this.health = params.checks; return {};
      case 'progress_update': this.progress[params.id] = params; return {};
      case 'progress_complete': delete this.progress[params.id]; return {};
      case 'progress_clear': this.progress = {}; return {};
      case 'cluster_log': this.clusterLog.push(params); return {};
      case 'listen': return { id: 0, runner_binds: true };
      case 'set_uri': this.uri = params.uri; return {};
      case 'is_authorized': return { allowed: this.isAuthorized(params) };
      case 'send_command': this.sentCommands.push(params.cmd); return this.onCommand(params);
      case 'remote': return Promise.resolve(this.onRemote(params)).then((value) => ({ value: value ?? null }));
      default: throw new HostError('EOPNOTSUPP', `the test host does not support ${method}`);
    }
  }

  #versioned({ have }, key, value) {
    if (value === undefined) {
      return { version: 0, value: null };
    }
    const version = this.#versions.get(key) ?? 1;
    return have === version ? { version, unchanged: true } : { version, value };
  }

  #write(what, values, key, value) {
    if (value === null) {
      delete values[key];
    } else {
      values[key] = value;
    }
    this.#runner.notification(what, value === null ? { set: {}, removed: [key] } : { set: { [key]: value }, removed: [] });
    return {};
  }
}

function seriesKey({ name, labels }) {
  return JSON.stringify([name, labels]);
}

function copy(value) {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}

/** Loads a module (what `defineModule` gave, a class, or a folder) into a host in memory. */
async function createTestHost(definition, { name, entry, manifest: given, strict = given !== undefined, snapshot, now, ...state } = {}) {
  const { manifest, folder } = strict ? readManifest(given, typeof definition === 'string' ? definition : undefined) : {};
  const { header, documents, metadata } = snapshot === undefined ? {} : await readSnapshot(snapshot);
  const start = new Date(now ?? header?.created ?? DEFAULT_NOW).getTime();
  if (Number.isNaN(start)) {
    throw new TypeError(`now is "${now ?? header?.created}"; it must be a Date or a time such as "${DEFAULT_NOW}"`);
  }
  const host = new TestHost(definition, manifest, start);
  if (folder !== undefined && typeof definition !== 'string') {
    host.path = folder;
  }
  Object.assign(host, state);
  if (header !== undefined) {
    host.documents = Object.assign(documents, state.documents);
    host.metadata = Object.assign(metadata, state.metadata);
  }
  await host.initialize({
    name: name ?? manifest?.name ?? 'test', entry: entry ?? manifest?.entry, fsid: header?.fsid, version: header?.ceph_version,
    rules: levelRules(manifest ?? given, typeof definition === 'string' ? definition : undefined),
  });
  return host;
}

module.exports = { createTestHost };
