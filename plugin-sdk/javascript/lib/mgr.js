'use strict';

const { Buffer } = require('node:buffer');
const { readFile } = require('node:fs/promises');
const { HostError } = require('./errors.js');
const { jobCalls } = require('./jobs.js');

const EINVAL = 22;

/** What a module sees of its manager and of the cluster. One per module; see `index.d.ts` for each member. */
class Mgr {
  #call;
  #notify;
  #documents;
  #options;
  #clock;

  constructor({ initialize, call, notify, documents, options, store, log, metrics, clock }) {
    this.#call = call;
    this.#notify = notify;
    this.#documents = documents;
    this.#options = options;
    this.#clock = clock;
    this.name = initialize.module;
    this.path = initialize.path;
    this.id = initialize.mgr_id;
    this.fsid = initialize.fsid;
    this.cephVersion = initialize.ceph_version;
    this.release = initialize.release;
    this.dataDir = initialize.data_dir;
    this.log = log;
    this.store = store;
    this.metrics = metrics;
    this.jobs = jobCalls(call);
    this.progress = Object.freeze({
      update: (id, { message, fraction, addToCephS = true }) =>
        this.#do('progress_update', { id, message, fraction, add_to_ceph_s: addToCephS }),
      complete: (id) => this.#do('progress_complete', { id }),
      clear: () => this.#do('progress_clear', {}),
    });
    Object.freeze(this);
  }

  now() {
    return new Date(this.#clock());
  }

  async get(name) {
    return (await this.getVersioned(name)).value;
  }

  getVersioned(name) {
    return this.#documents.read('get', name, { name });
  }

  async pgStats(...fields) {
    if (fields.some((field) => typeof field !== 'string')) {
      throw new TypeError("pgStats takes each field as a separate string, as in pgStats('pgid', 'state')");
    }
    const document = await this.get(`pg_stats ${fields.join(' ')}`);
    if (document === null) {
      throw new HostError('ENOENT', 'the manager has no PG statistics');
    }
    return document.pg_stats;
  }

  async counters({ services, prioLimit } = {}) {
    const params = { prio_limit: prioLimit, services };
    return (await this.#documents.read('get_counters', `counters ${JSON.stringify(params)}`, params)).value;
  }

  async counterTable() {
    const file = await readFile((await this.#call('get_counter_table', {})).path);
    const start = file.indexOf(10) + 1;
    return { groups: JSON.parse(file.toString('utf8', 0, start)), values: new BigUint64Array(new Uint8Array(file.subarray(start)).buffer) };
  }

  async counter(type, id, path) {
    return (await this.#call('get_counter', { type, id, path })).samples;
  }

  perfSchema(type = '', id = '') {
    return this.#call('get_perf_schema', { type, id });
  }

  server(hostname) {
    return this.#call('get_server', { hostname });
  }

  servers() {
    return this.#call('get_server', { hostname: null });
  }

  async metadata(type, id) {
    return (await this.#call('get_metadata', { type, id })).metadata;
  }

  async daemonStatus(type, id) {
    return (await this.#call('get_daemon_status', { type, id })).status;
  }

  get options() {
    return this.#options.values;
  }

  localizedOption(name) {
    return this.#options.localized(name);
  }

  setOption(name, value, { localized = false } = {}) {
    return this.#setOption(this.name, name, value, localized);
  }

  async moduleOption(module, name) {
    return (await this.#call('get_module_option', { module, name })).value;
  }

  setModuleOption(module, name, value) {
    return this.#setOption(module, name, value, false);
  }

  async cephOption(name) {
    return (await this.#call('get_ceph_option', { name })).value;
  }

  setHealthChecks(checks) {
    const full = Object.entries(checks).map(([code, { severity = 'warning', summary, detail = [], count, explanation, remedy }]) =>
      [code, { severity, summary, count: count ?? Math.max(1, detail.length), detail, explanation, remedy }]);
    return this.#do('set_health_checks', { checks: Object.fromEntries(full) });
  }

  clusterLog(level, message, { channel = 'cluster' } = {}) {
    return this.#do('cluster_log', { channel, level, message });
  }

  sendCommand(cmd, { target = 'mon', id = '', inbuf = '', tag = null, timeout } = {}) {
    // JSON would turn NaN and Infinity into null, which means that the argument is absent.
    const isNotFinite = (value) => typeof value === 'number' && !Number.isFinite(value);
    const invalid = Object.keys(cmd ?? {}).find((name) => [cmd[name]].flat().some(isNotFinite));
    if (invalid !== undefined) {
      const stderr = `the argument '${invalid}' of '${cmd.prefix}' must be a finite number`;
      return Promise.resolve({ retval: -EINVAL, stdout: '', stderr });
    }
    const params = { target, id, cmd: typeof cmd === 'string' ? { prefix: cmd } : cmd, inbuf, tag };
    const unset = Object.keys(cmd ?? {}).filter((name) => cmd[name] === undefined);
    return this.#call('send_command', unset.length > 0 ? { ...params, undefined_args: unset } : params, { timeout });
  }

  sendLine(line, { inbuf = '', timeout } = {}) {
    return this.#call('send_command', { target: 'mon', cmd: { prefix: line }, is_line: true, inbuf }, { timeout });
  }

  async remote(module, method, args = [], { kwargs = {}, timeout } = {}) {
    const answer = await this.#call('remote', { module, method, args, kwargs }, { timeout });
    if (answer.value === undefined) {
      throw new HostError('EOPNOTSUPP', `${module}.${method} returned a Python object that cannot be serialized as JSON`);
    }
    return answer.value;
  }

  async callRoute(module, method, path, request = {}) {
    const { query = {}, headers = {}, body = '', caller = this.name, keyKind, mayWrite = false, timeout } = request;
    const response = await this.#call('call_route', {
      module, method, path, caller,
      ...(keyKind !== undefined && { key_kind: keyKind }),
      query: Object.fromEntries(Object.entries(query).map(([name, values]) => [name, [values].flat()])),
      headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
      body_base64: Buffer.from(body).toString('base64'),
      may_write: mayWrite,
    }, { timeout });
    return { status: response.status, headers: response.headers, body: Buffer.from(response.body_base64, 'base64') };
  }

  async listen(server, address, port) {
    if (process.versions.node === undefined) {
      const reason = process.env.MGRP_JINT_REASON ?? '';
      throw new HostError('EOPNOTSUPP', `a server needs Node.js, and this module runs on Jint${reason}`);
    }
    await require('./listen.js').listen({ call: this.#call, notify: this.#notify }, server, address, port);
  }

  setUri(uri) {
    return this.#do('set_uri', { uri });
  }

  async activeUri() {
    return (await this.get('mgr_map'))?.services?.[this.name] ?? null;
  }

  async addPerfQuery(service, query) {
    return (await this.#call('perf_query_add', { service, query })).id;
  }

  takePerfQuery(id) {
    return this.#call('perf_query_take', { id });
  }

  removePerfQuery(id) {
    return this.#do('perf_query_remove', { id });
  }

  placementModel() {
    return require('./placement.js').loadPlacementModel(this.#call);
  }

  async placement(pool, { seed, draft } = {}) {
    return (await this.#call('get_placement', { pool, seed, draft })).groups;
  }

  upmaps(pools, { maxDeviation = 5, maxMoves = 10, draft } = {}) {
    return this.#call('get_upmaps', { pools, max_deviation: maxDeviation, max_moves: maxMoves, draft });
  }

  async renderTemplate(template, values = {}) {
    return (await this.#call('render', { template, values })).text;
  }

  radosLogin() {
    return this.#call('get_rados', {});
  }

  registerClient(addresses, { name = null, replace = false } = {}) {
    return this.#do('register_client', { name, addresses, replace });
  }

  unregisterClient(addresses, { name = null } = {}) {
    return this.#do('unregister_client', { name, addresses });
  }

  #setOption(module, name, value, localized) {
    const params = { module, name, value: value === null || value === undefined ? null : String(value), localized };
    // While the module loads, the host does not have its declarations.
    return this.#do('set_module_option', module === this.name && this.#options.isSecret(name) ? { ...params, secret: true } : params);
  }

  async #do(method, params) {
    await this.#call(method, params);
  }
}

module.exports = { Mgr };
