'use strict';

const { Buffer } = require('node:buffer');
const { answerOf, answerOfThrown, argumentsOf, declareCommands, fault, refusal, withinLimit } = require('./commands.js');
const { KNOWN } = require('./define.js');
const { Documents } = require('./documents.js');
const { CommandError, RpcError, moduleFault, sentence, summary, traceback } = require('./errors.js');
const { currentFlow, noteCall, runInFlow } = require('./flow.js');
const { JobSteps, declareJobs } = require('./jobs.js');
const { loadDefinition, placeOf, sourceAt } = require('./load.js');
const { ModuleLog } = require('./log.js');
const { reportLostCommands } = require('./lost-commands.js');
const { declareMethods, handlerOfMethod } = require('./methods.js');
const { MetricRegistry } = require('./metrics.js');
const { Mgr } = require('./mgr.js');
const { Options, declareOptions } = require('./options.js');
const { callRoute, declareRoutes, describeRoutes } = require('./routes.js');
const { declareSchedules, runOf } = require('./schedules.js');
const { Store } = require('./store.js');

const SERVE_GRACE_MS = 1000;
const LOGGED_CALLS = new Set(['send_command', 'remote', 'set_module_option', 'start_job']);
const CAUSES = new Set(['command', 'route', 'remote', 'schedule']);
const WAITING_CALLS = new Set(['send_command', 'remote', 'call_route', 'begin_transaction']);

/** Adds the transactions that wait for a call, so that the host can find a deadlock. */
function withTransactions(method, params) {
  const flow = WAITING_CALLS.has(method) ? currentFlow() : undefined;
  const within = flow?.transaction?.isRunning ? [...flow.within ?? [], flow.transaction.id] : flow?.within;
  return within === undefined ? params : { ...params, within };
}

/**
 * One module and its life: answers the host's requests, and nothing else. It knows no socket and no process.
 */
class Runner {
  #host;
  #load;
  #log;
  #limits = { reply_bytes: 16 * 1024 * 1024 };
  #options;
  #store;
  #clock = () => Date.now();
  #metrics;
  #mgr;
  #mgrFor; // Makes a view of the manager whose calls name their cause, for the action log. Without one, each call names its flow's.
  #target; // The definition, or the instance of the class: what handlers have as `this`.
  #declared; // The definition, or the class: what has the declarations.
  #commands = new Map();
  #schedules = new Map();
  #jobs = new Map();
  #jobSteps = new JobSteps((method, params) => this.#host.notify(method, params));
  #routes = new Map();
  #mounts = new Map();
  #mounting = null; // Settles when the factories of all mounts have returned.
  #routeSurroundings;
  #RouteCall; // Loaded with the first request.
  #running = new Map(); // Requests in progress that can be cancelled.
  #stop = new AbortController();
  #work = 'serve';
  #serving = null;
  #faulted = false;

  /** @param host the Connection. @param load finds the definition. */
  constructor(host, load = loadDefinition) {
    this.#host = host;
    this.#load = load;
    this.#log = new ModuleLog(host);
  }

  get log() {
    return this.#log;
  }

  /** Answers a request of the host. A promise of undefined means: the answer is not wanted any more, or was sent as a frame. */
  request(method, params, id) {
    if (!CAUSES.has(method)) {
      return this.#handle(method, params, id);
    }
    const cause = method === 'schedule' ? { trigger: method, schedule: params.name } : { trigger: method };
    return runInFlow({ cause, within: params.within }, () => this.#handle(method, params, id));
  }

  async #handle(method, params, id) {
    switch (method) {
      case 'initialize': return this.#initialize(params);
      case 'migrate_store': return this.#migrateStore(params);
      case 'import_state': return this.#importState(params);
      case 'start': return this.#start();
      case 'await_mounts': return this.#awaitMounts();
      case 'command': return this.#afterMetrics(this.#cancellable(id, (signal) => this.#command(params, signal)));
      // Also a cancelled run gets a response, so that the host knows when it has ended.
      case 'schedule': return this.#afterMetrics(this.#cancellable(id, (signal) => this.#schedule(params, signal)).then(() => ({})));
      case 'job': return this.#afterMetrics(this.#cancellable(id, (signal) => this.#job(params, signal)).then((step) => step ?? {}));
      case 'route': return this.#route(params, id);
      case 'notify': return this.#afterMetrics(this.#notify(params));
      case 'remote': return this.#cancellable(id, (signal) => this.#remote(params, signal));
      case 'describe_routes': return describeRoutes(this.#routes);
      case 'ping': return {};
      case 'shutdown': return this.#afterMetrics(this.#shutdown(params));
      default: throw new RpcError(-32601, `this runner has no method "${method}"`);
    }
  }

  /** Takes a notification of the host. */
  notification(method, params) {
    if (method === 'options') {
      this.#optionsPushed(params);
    } else if (method === 'store') {
      this.#store?.apply(params);
    } else if (method === 'clock') {
      this.#clock = () => params.now_ms;
    } else if (method === 'cancel') {
      this.#running.get(params.id)?.abort();
    } else if (method === 'job_cancelled') {
      this.#jobSteps.cancel(params);
    }
  }

  /** Something was thrown where nobody waits for it: an event handler, a timer, a forgotten promise. The module restarts. */
  fault(error) {
    if (!this.#faulted && !this.#stop.signal.aborted) {
      this.#faulted = true;
      this.#log.flush();
      this.#host.notify('serve_ended', { error: { message: sentence(error), traceback: traceback(error) } });
    }
  }

  async #initialize(params) {
    if (this.#mgr !== undefined) {
      throw new RpcError(-32602, 'initialize was sent twice');
    }
    const warnings = [];
    this.#work = params.standby ? 'serveStandby' : 'serve';
    this.#limits = { ...this.#limits, ...params.limits };
    this.#host.messageBytes = params.limits?.message_bytes ?? this.#host.messageBytes;
    this.#host.messageDir = params.message_dir;
    this.#log.setLevel(params.options?.log_level);
    const log = this.#log.logger(params.module);
    const call = (method, args, options) => {
      const response = this.#host.call(method, withTransactions(method, args), options);
      return method === 'begin_transaction' ? response : noteCall(response); // It cannot end before the open transaction does.
    };
    this.#options = new Options(params.options, params.mgr_id, params.module, params.normalized);
    this.#store = new Store(params.store, call);
    const documents = new Documents(call, params.documents !== 'private');
    try {
      this.#declared = await this.#load(params.path, params.entry, params.class);
      const options = declareOptions(this.#declared.options);
      this.#options.declare(options);
      const warn = (message) => log.warning('%s', message);
      this.#metrics = new MetricRegistry(this.#declared.metrics, { host: this.#host, limit: this.#limits.metric_series, warn });
      const { metrics } = this.#metrics;
      const parts = {
        initialize: params, documents, options: this.#options, store: this.#store, log, metrics, clock: () => this.#clock(),
        notify: (method, args) => this.#host.notify(method, args),
      };
      this.#mgr = new Mgr({ ...parts, call });
      this.#mgrFor = (cause) => new Mgr({
        ...parts,
        call: (method, args, settings) =>
          call(method, LOGGED_CALLS.has(method) ? { ...args, ...(cause ?? currentFlow()?.cause) } : args, settings),
      });
      this.#target = typeof this.#declared === 'function' ? new this.#declared(this.#mgr) : this.#declared;
      const handlerOf = (entry, what) => this.#handlerOf(entry?.handler ?? entry, what);
      this.#commands = declareCommands(this.#declared.commands, handlerOf);
      this.#schedules = declareSchedules(this.#declared.schedules, handlerOf);
      this.#jobs = declareJobs(this.#declared.jobs, handlerOf);
      this.#routes = declareRoutes(this.#declared.routes, handlerOf, (route) => this.#commandPermissionsOf(route));
      if (this.#declared.mounts) {
        this.#mounts = require('./mounts.js').declareMounts(this.#declared.mounts, this.#target);
      }
      this.#warnOfUnknown(warnings);
      await this.#target.load?.(this.#mgr);
      const reason = await this.#target.canRun?.(this.#mgr) ?? true;
      return {
        commands: [...this.#commands.values()].map((command) => command.declaration),
        options,
        schedules: [...this.#schedules.values()].map((schedule) => schedule.declaration),
        jobs: [...this.#jobs.values()].map((job) => job.declaration),
        metrics: this.#metrics.declarations,
        routes: [...this.#routes.values()].map((route) => route.declaration),
        ...(this.#mounts.size > 0 && { mounts: [...this.#mounts.values()].map((mount) => mount.declaration) }),
        notify_types: Object.keys(this.#declared.notify ?? {}),
        can_run: reason === true,
        can_run_reason: reason === true ? '' : String(reason || 'the module reports that it cannot run here, without a reason'),
        serve: typeof this.#target[this.#work] === 'function',
        exports_state: typeof this.#target.exportState === 'function',
        imports_state: typeof this.#target.importState === 'function',
        migrates_store: typeof this.#target.migrateStore === 'function',
        ...declareMethods(this.#declared.methods, warnings),
        warnings,
        ...reportLostCommands(this.#declared, this.#target, this.#commands.size, params),
      };
    } catch (error) {
      const place = await placeOf(error, params.path);
      const showsSource = /^(file:\/\/)?\//.test(error?.stack);
      const source = error instanceof SyntaxError && !showsSource ? sourceAt(place) : '';
      throw moduleFault(error, source ? { ...place, traceback: `${source}\n${traceback(error)}` } : place);
    }
  }

  #warnOfUnknown(warnings) {
    if (this.#target === this.#declared) {
      for (const name of Object.keys(this.#declared).filter((key) => !KNOWN.has(key))) {
        warnings.push(`defineModule has no property "${name}": valid properties are ${[...KNOWN].join(', ')}`);
      }
    }
    for (const name of ['notify', 'methods']) {
      for (const [key, value] of Object.entries(this.#declared[name] ?? {})) {
        this.#handlerOf(name === 'methods' ? handlerOfMethod(value) : value, `${name}.${key}`);
      }
    }
  }

  // A function, or in a class the name of a method.
  /** @param {any} route @returns {string[]} The permissions of the commands that have the route's handler. */
  #commandPermissionsOf(route) {
    const functionOf = (entry) => this.#functionOf(entry.handler ?? entry);
    return Object.values(this.#declared.commands ?? {})
      .filter((command) => functionOf(command) === functionOf(route))
      .map((command) => command.perm ?? 'rw');
  }

  /** @param {unknown} value A function, or the name of a method. */
  #functionOf(value) {
    return typeof value === 'string' ? this.#target[value] : value;
  }

  #handlerOf(value, what) {
    const handler = this.#functionOf(value);
    if (typeof handler !== 'function') {
      throw new TypeError(typeof value === 'string' ? `${what}: there is no method ${value}` : `${what} has no handler`);
    }
    return handler.bind(this.#target);
  }

  async #migrateStore({ from_version: fromVersion }) {
    await this.#inModule(async () => {
      await this.#target.migrateStore(fromVersion, this.#mgr);
      // After the response, the host records the migration as finished and stops this run, which would lose a pending write.
      await Store.drain(this.#store);
    });
    if (this.#faulted) {
      throw new RpcError(-32000, 'a promise that migrateStore did not await was rejected', { errno: -22 });
    }
    return {};
  }

  async #importState({ state }) {
    await this.#inModule(() => this.#target.importState(state, this.#mgr));
    return {};
  }

  #start() {
    this.#metrics?.start();
    if (typeof this.#target?.[this.#work] === 'function' && this.#serving === null) {
      this.#serving = this.#serve();
    }
    if (this.#work === 'serve') {
      this.#mounting ??= Promise.all([...this.#mounts.values()].map((mount) => this.#startMount(mount)));
    } else {
      this.#mounts.forEach((mount) => mount.refuse('this manager is a standby'));
    }
    return {};
  }

  async #awaitMounts() {
    await this.#mounting;
    return this.#faulted ? new Promise(() => {}) : {}; // After a failure, the host ends the run.
  }

  async #startMount(mount) {
    await new Promise(setImmediate); // As for serve, the response to `start` is sent first.
    if (!this.#stop.signal.aborted) {
      await mount.start(this.#mgrFor()).catch((error) => this.fault(error));
    }
  }

  async #serve() {
    // The answer to `start` goes out first: a serve that computes at once must not delay it.
    await new Promise(setImmediate);
    try {
      await this.#target[this.#work](this.#mgr, this.#stop.signal);
    } catch (error) {
      this.fault(error);
      return;
    }
    if (!this.#stop.signal.aborted && !this.#faulted) {
      this.#log.flush();
      this.#host.notify('serve_ended', { error: null });
    }
  }

  async #command({ cmd, inbuf, inbuf_base64: base64, session = null, caller = '', deadline_ms: deadlineMs }, signal) {
    const command = this.#commands.get(cmd.prefix);
    if (command === undefined) {
      return refusal(`this module has no command "${cmd.prefix}"`);
    }
    const call = {
      prefix: cmd.prefix,
      format: cmd.format,
      inbuf: base64 === undefined ? Buffer.from(inbuf ?? '', 'utf8') : Buffer.from(base64, 'base64'),
      session,
      caller,
      deadlineMs,
      signal,
      isAuthorized: async (args) => (await this.#host.call('is_authorized', { session, args })).allowed,
    };
    try {
      return withinLimit(answerOf(await command.handler(argumentsOf(cmd, command.args), this.#mgr, call), cmd.format), this.#limits.reply_bytes);
    } catch (error) {
      return answerOfThrown(error);
    }
  }

  async #schedule(params, signal) {
    const schedule = this.#schedules.get(params.name);
    if (schedule === undefined) {
      throw new RpcError(-32000, `this module has no schedule "${params.name}"`, { errno: -2 });
    }
    await this.#inModule(() => schedule.handler(this.#mgrFor({ trigger: 'schedule', schedule: params.name }), runOf(params, signal)));
  }

  async #job(params, signal) {
    const job = this.#jobs.get(params.job.name);
    if (job === undefined) {
      throw new RpcError(-32000, `this module has no job "${params.job.name}"`, { errno: -2 });
    }
    return this.#inModule(() => this.#jobSteps.call(job, params, this.#mgrFor({ trigger: 'job', job: params.job.id }), signal));
  }

  async #route(params, id) {
    const route = params.mount ? this.#mounts.get(params.route) : this.#routes.get(`${params.method} ${params.route}`);
    if (route === undefined) {
      params.stream?.cancel('there is no such route');
      throw new RpcError(-32000, `this module has no route "${params.method} ${params.route}"`, { errno: -2 });
    }
    this.#RouteCall ??= require('./route-call.js').RouteCall;
    this.#routeSurroundings ??= {
      connection: this.#host, mgr: this.#mgrFor({ trigger: 'route' }), flushMetrics: () => this.#metrics.flush(),
    };
    const call = new this.#RouteCall(id, params, this.#routeSurroundings);
    this.#running.set(id, call);
    try {
      return await call.run(params.mount ? route.respond : (sent, mgr, signal) => callRoute(route, sent, mgr, signal));
    } finally {
      this.#running.delete(id);
    }
  }

  // A caller that has its response must also see the metrics that its request has changed.
  async #afterMetrics(response) {
    try {
      return await response;
    } finally {
      this.#metrics?.flush();
    }
  }

  /** What stands in for an answer that was too large, or could not be sent. */
  unsendable(method, error) {
    return method === 'command' ? fault(error.message) : error;
  }

  async #notify({ type, id, version }) {
    if (type === 'command') {
      // The command's result may have come in the same read: let the code that awaits it run first.
      await new Promise(setImmediate);
    }
    const handler = this.#declared?.notify?.[type];
    if (handler !== undefined) {
      await this.#inModule(() => this.#handlerOf(handler, `notify.${type}`)({ type, id, version }, this.#mgr));
    }
    return {};
  }

  async #remote({ caller, method, args, kwargs = {} }, signal) {
    if (args === undefined) { // Only a pickle, of what JSON cannot carry.
      throw new RpcError(-32000, `${this.#mgr.name} is written in JavaScript: call it with JSON-serializable values`, { errno: -95 });
    }
    const methods = this.#declared?.methods ?? {};
    if (!Object.hasOwn(methods, method)) {
      throw new RpcError(-32000, `${this.#mgr?.name} has no method "${method}" for other modules`, { errno: -2 });
    }
    try {
      const handler = this.#handlerOf(handlerOfMethod(methods[method]), method);
      return { value: await handler(args, this.#mgr, { caller, kwargs, signal }) ?? null };
    } catch (error) {
      throw moduleFault(error, error instanceof CommandError ? { deliberate: true } : {});
    }
  }

  async #inModule(action) {
    try {
      return await action();
    } catch (error) {
      throw moduleFault(error);
    }
  }

  async #cancellable(id, action) {
    const controller = new AbortController();
    this.#running.set(id, controller);
    try {
      const result = await action(controller.signal);
      return controller.signal.aborted ? undefined : result;
    } finally {
      this.#running.delete(id);
    }
  }

  async #optionsPushed(params) {
    const changed = this.#options?.apply(params);
    this.#log.setLevel(this.#options?.stored('log_level'));
    try {
      await this.#target?.configNotify?.(changed, this.#mgr);
    } catch (error) {
      this.#mgr.log.error('configNotify failed: %s', traceback(error));
      this.#host.notify('config_failed', { message: summary(error) });
    }
  }

  async #shutdown({ deadline_ms: deadlineMs = 5000, reason = 'exit', export_state: exportsState = false }) {
    // A generator that returns because the module stops would otherwise end its stream as if that were complete.
    this.#host.closeStreams('the module is shutting down');
    this.#stop.abort();
    if (this.#mounts.size > 0) {
      this.#mounts.forEach((mount) => mount.refuse('the module is shutting down'));
      // The module's shutdown can then release what a factory was still creating.
      await this.#awaitEnd(this.#mounting, Math.min(SERVE_GRACE_MS, deadlineMs / 4),
        'the factory of a mount did not return before the shutdown');
    }
    try {
      await this.#inModule(() => this.#target?.shutdown?.(this.#mgr, reason));
    } finally {
      await this.#awaitEnd(this.#serving, Math.min(SERVE_GRACE_MS, deadlineMs / 2),
        'serve did not return when its signal was aborted: pass the signal to the operations that it awaits');
      this.#log.flush();
    }
    return exportsState ? { state: await this.#exportState() } : {};
  }

  async #exportState() {
    try {
      // Serialized here, so that a value that is not JSON is reported as the module's error.
      return await this.#inModule(async () => JSON.parse(JSON.stringify(await this.#target?.exportState?.(this.#mgr)) ?? 'null'));
    } finally {
      this.#log.flush();
    }
  }

  async #awaitEnd(work, graceMs, warning) {
    let timer;
    const late = new Promise((resolve) => {
      timer = setTimeout(resolve, graceMs, true);
    });
    if (await Promise.race([work, late]) === true) {
      this.#mgr.log.warning(warning);
    }
    clearTimeout(timer);
  }
}

module.exports = { Runner };
