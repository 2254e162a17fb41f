// Types of `mgrp`, the JavaScript SDK of MgrPlatform. The guide is docs/start/javascript.md.

/// <reference types="node" />

import type { Server as NetServer } from 'node:net';
import type { Documents } from './documents.js';
import type { MetricTable, Metrics } from './types/metrics.js';
import type { Mount } from './types/mounts.js';
import type { PgStats } from './types/pg-stats.js';
import type { PlacementModel } from './types/placement.js';
import type { Route, RouteCall, RouteCallResult } from './types/routes.js';
import type { Schedule, ScheduleTiming } from './types/schedules.js';
import type { JobDefinition, Jobs } from './types/jobs.js';
import type { Table } from './types/tables.js';

export * from './documents.js';
export * from './types/findings.js';
export * from './types/metrics.js';
export * from './types/mounts.js';
export * from './types/pg-stats.js';
export * from './types/placement.js';
export * from './types/records.js';
export * from './types/routes.js';
export * from './types/schedules.js';
export * from './types/jobs.js';
export * from './types/tables.js';

/** Types of options, as Ceph names them. */
export type OptionType =
  | 'uint' | 'int' | 'str' | 'float' | 'bool' | 'addr' | 'addrvec' | 'uuid' | 'size' | 'secs' | 'millisecs';

type NumberOption = 'uint' | 'int' | 'float' | 'size' | 'secs' | 'millisecs';

/** One option of a module. Without a `type` it is text. */
export interface OptionDeclaration {
  readonly type?: OptionType;
  readonly default?: string | number | boolean | null;
  /** The help text, in one sentence. */
  readonly desc?: string;
  readonly longDesc?: string;
  readonly min?: string | number | null;
  readonly max?: string | number | null;
  /** The allowed values. */
  readonly enumAllowed?: readonly string[];
  readonly tags?: readonly string[];
  /** The names of related options. */
  readonly seeAlso?: readonly string[];
  /** False: a change takes effect when the module is started again. */
  readonly runtime?: boolean;
  /** The value is set with `ceph module secret set`, and is kept out of the configuration database, logs and the console. */
  readonly secret?: boolean;
}

export type OptionTable = Readonly<Record<string, OptionDeclaration>>;

type OptionBase<D extends OptionDeclaration> =
  D extends { readonly type: NumberOption } ? number : D extends { readonly type: 'bool' } ? boolean : string;

/** The value that a declaration gives: null only when it has no default. */
export type OptionValue<D extends OptionDeclaration> =
  D extends { readonly default: string | number | boolean } ? OptionBase<D> : OptionBase<D> | null;

export type OptionValues<O extends OptionTable> = { readonly [K in keyof O]: OptionValue<O[K]> };

// ---- Commands: the arguments' types are read from Ceph's declaration, `fs status name=fs,type=CephString,req=false`.

type Field<W extends string, K extends string> =
  W extends `${K}=${infer V},${string}` ? V
    : W extends `${K}=${infer V}` ? V
      : W extends `${string},${K}=${infer V},${string}` ? V
        : W extends `${string},${K}=${infer V}` ? V
          : never;

type ArgumentType<T extends string> =
  T extends 'CephInt' | 'CephFloat' ? number : T extends 'CephBool' ? boolean : T extends 'CephOsdName' ? number | '*' : string;

type ArgumentValue<W extends string> =
  [Field<W, 'n'>] extends [never] ? ArgumentType<Field<W, 'type'>> : ArgumentType<Field<W, 'type'>>[];

type OneArgument<W extends string> =
  [Field<W, 'name'>] extends [never] ? {}
    : Field<W, 'req'> extends 'false'
      ? [Field<W, 'req'>] extends [never] ? { [K in Field<W, 'name'>]: ArgumentValue<W> } : { [K in Field<W, 'name'>]?: ArgumentValue<W> }
      : { [K in Field<W, 'name'>]: ArgumentValue<W> };

type Merge<T> = { [K in keyof T]: T[K] };

/** The arguments of a declaration: `CommandArguments<'pool get name=pool,type=CephString'>` is `{ pool: string }`. */
export type CommandArguments<S extends string> =
  string extends S ? Record<string, any>
    : S extends `${infer W} ${infer Rest}` ? Merge<OneArgument<W> & CommandArguments<Rest>> : OneArgument<S>;

/** An explicit reply. `retval` is 0 or a negative errno value. */
export interface CommandResult {
  retval: number;
  stdout?: string | Uint8Array;
  stderr?: string;
}

/**
 * What a handler may return. Text and bytes are printed as they are; nothing prints nothing; the manager renders a `Table` in the
 * requested format; everything else is written as JSON: on one line for `--format json`, else indented.
 */
export type CommandReturn = string | Uint8Array | Table<any> | CommandResult | object | number | boolean | null | undefined | void;

/** One call of a command. */
export interface CommandCall {
  readonly prefix: string;
  /** What the caller asked for with `--format`. */
  readonly format: string | undefined;
  /** What the caller passed with `-i`; empty when nothing. */
  readonly inbuf: Buffer;
  /**
   * Who sent the command: the identity of an API key if it came through the REST API or the console, and otherwise a name such as
   * `client.admin`. Needs mgrp 0.11.0.
   */
  readonly caller: string;
  /** A number that identifies the caller. */
  readonly session: number | null;
  /** The command's timeout. */
  readonly deadlineMs: number | undefined;
  /** Aborted when the reply is no longer needed. */
  readonly signal: AbortSignal;
  /** Whether the caller's capabilities allow this with these arguments. */
  isAuthorized(args: Record<string, string>): Promise<boolean>;
}

/** The description of a command's argument. */
export interface ArgumentHelp {
  /** One sentence of help. */
  desc?: string;
  /** A value as it is typed on a command line. The values of a list are separated by spaces. */
  example?: string;
}

/** The declaration of a command. */
export interface Command<S extends string = string, M = Mgr> {
  /** One sentence of help. */
  desc?: string;
  /** What the caller needs: `r`, `w`, `rw` (the default), or one of these with `x`. */
  perm?: 'r' | 'w' | 'rw' | 'x' | 'rx' | 'wx' | 'rwx' | '*';
  /** Ceph's CLI repeats the command when it is given `--period`. */
  poll?: boolean;
  /** Describes arguments for the command's help, the console's form and the OpenAPI document. */
  argHelp?: Partial<Record<keyof CommandArguments<S> & string, ArgumentHelp>>;
  /** Arguments whose values are kept out of logs, the audit log and the console. */
  secretArgs?: readonly (keyof CommandArguments<S> & string)[];
  /** Returns a `CommandReturn`, or throws a `CommandError`. Any other exception gives `EINVAL` and the stack trace. */
  handler(args: CommandArguments<S>, mgr: M, call: CommandCall): CommandReturn | Promise<CommandReturn>;
}

// ---- Notifications, other modules.

/** The entry in a `clog` notification. */
export interface ClusterLogEntry {
  name: string;
  rank: string;
  addrs: unknown;
  stamp: string;
  seq: number;
  channel: string;
  priority: string;
  message: string;
}

/** A notification. */
export interface NotifyEvent<I = string> {
  readonly type: string;
  /** The daemon or tag that it is about; for `clog` the entry itself. */
  readonly id: I;
  /** The version of the document that changed: `mgr.get` now gives this one or a later one. */
  readonly version?: number;
}

export type NotifyType =
  | 'mon_map' | 'mon_status' | 'osd_map' | 'fs_map' | 'service_map' | 'pg_summary' | 'health' | 'clog' | 'command' | 'perf_schema_update';

export type NotifyTable<M = Mgr> = {
  [T in NotifyType]?: (event: NotifyEvent<T extends 'clog' ? ClusterLogEntry : string>, mgr: M) => void | Promise<void>;
} & { [type: string]: ((event: NotifyEvent<any>, mgr: M) => void | Promise<void>) | undefined };

/** A call from another module. */
export interface RemoteCall {
  /** The module that calls. */
  readonly caller: string;
  readonly kwargs: Record<string, any>;
  readonly signal: AbortSignal;
}

/** A method for other modules, with its settings. */
export interface Method<M = Mgr> {
  /** It changes nothing, so a module in observe mode may call it. The manager trusts this. */
  readOnly?: boolean;
  handler: (args: any[], mgr: M, call: RemoteCall) => unknown;
}

export type MethodTable<M = Mgr> = { [method: string]: Method<M>['handler'] | Method<M> };

// ---- The manager, as a module sees it.

/** Writes to the module's log. */
export interface Logger {
  debug(...values: unknown[]): void;
  info(...values: unknown[]): void;
  warning(...values: unknown[]): void;
  error(...values: unknown[]): void;
  critical(...values: unknown[]): void;
  /** A logger whose lines carry `<name>.<sub>`. */
  child(sub: string): Logger;
  isEnabled(level: 'debug' | 'info' | 'warning' | 'error' | 'critical'): boolean;
}

/** The module's key/value store. It outlives the module; reads are local, a write is durable when its promise resolves. */
export interface Store {
  get(key: string): string | undefined;
  /** The value parsed as JSON. */
  getJson<T = any>(key: string): T | undefined;
  has(key: string): boolean;
  /** Sorted. */
  keys(prefix?: string): string[];
  entries(prefix?: string): [key: string, value: string][];
  set(key: string, value: string): Promise<void>;
  setJson(key: string, value: unknown): Promise<void>;
  delete(key: string): Promise<void>;
  /**
   * Calls `action` once as a transaction, and returns its result when its writes are durable. A module's transactions run one at a time,
   * and cannot be nested. The store that `action` gets reads its own writes, and is valid until `action` ends. Those writes are stored
   * together or not at all, and none is stored if `action` throws, or returns while work that has the store is pending. A write to
   * `mgr.store` is not one of them. Needs mgrp 0.11.0.
   */
  transaction<T>(action: (store: Omit<Store, 'transaction'>) => T | Promise<T>): Promise<T>;
}

export interface HealthCheck {
  /** The default is `warning`. */
  severity?: 'warning' | 'error';
  /** One line for `ceph status`. */
  summary: string;
  /** The lines for `ceph health detail`. */
  detail?: readonly string[];
  /** The number of affected items. The default is the number of detail lines. */
  count?: number;
  /** What the check means, as plain text. The console shows it below the check. */
  explanation?: string;
  /** What the operator should do, as plain text. */
  remedy?: string;
}

/** The module's progress events. */
export interface Progress {
  /** Creates or updates an event. `ceph -s` shows it unless `addToCephS` is false. */
  update(id: string, event: { message: string; fraction: number; addToCephS?: boolean }): Promise<void>;
  complete(id: string): Promise<void>;
  clear(): Promise<void>;
}

/** A host with its daemons. */
export interface Server {
  hostname: string;
  services: { type: string; id: string; ceph_version: string; name?: string }[];
  ceph_version: string;
}

/** The description of a performance counter. */
export interface CounterSchema {
  type: number;
  priority: number;
  units: number;
  nick?: string;
  description: string;
}

export interface Counter extends CounterSchema {
  value: number;
  /** Averages only. */
  count?: number;
}

export interface DaemonCounters {
  service: { type: string; id: string };
  counters: Record<string, Counter>;
}

/** Names of documents. `get` takes any name; these are Ceph's. */
export type DocumentName =
  | 'osd_map' | 'osd_map_tree' | 'osd_map_crush' | 'fs_map' | 'mon_map' | 'mgr_map' | 'service_map' | 'config' | 'osd_metadata'
  | 'mds_metadata' | 'pg_summary' | 'pg_status' | 'pg_dump' | 'df' | 'osd_stats' | 'pool_stats' | 'health' | 'mon_status' | 'devices';

/** `get<any>(name)` stays untyped. */
type DocumentOf<K extends keyof Documents> = 0 extends 1 & K ? any : Documents[K];

/**
 * A module's access to the manager and the cluster. Every function of a module receives it as `mgr`.
 *
 * A call that fails rejects with a `HostError`, whose errno is -13 if the manifest does not allow the call. Calls time out after two
 * minutes, except `remote` and `callRoute`, for which the called module's deadline applies. These two and `sendCommand` accept another
 * `timeout`, in milliseconds.
 */
export interface Mgr<O extends OptionTable = any, X extends MetricTable = any> {
  /** The module's name. */
  readonly name: string;
  /** The plugin's folder. */
  readonly path: string;
  /** The manager's id, `x` of `mgr.x`. */
  readonly id: string;
  /** The cluster's ID. */
  readonly fsid: string;
  readonly cephVersion: string;
  /** `pacific`, `reef`, `tentacle`. */
  readonly release: string;
  /** A private directory that outlives the module's process. */
  readonly dataDir: string;
  readonly log: Logger;
  readonly store: Store;
  readonly progress: Progress;
  readonly jobs: Jobs;
  /** The declared metrics by name. An update makes no call to the manager. */
  readonly metrics: Metrics<X>;

  /** The current time. Use it in place of `new Date()`, because a test cluster controls it. */
  now(): Date;

  /** All declared options with their types; a new frozen object after each change. */
  readonly options: OptionValues<O>;
  /** The value set for this manager alone, or else the common one. */
  localizedOption<K extends keyof O & string>(name: K): OptionValue<O[K]>;
  /** Stores an option of this module. Null removes the stored value. */
  setOption(name: string, value: string | number | boolean | null, settings?: { localized?: boolean }): Promise<void>;
  /** Another module's option, as stored; null when it is not set. */
  moduleOption(module: string, name: string): Promise<string | null>;
  /** Stores another module's option. Null removes the stored value. */
  setModuleOption(module: string, name: string, value: string | number | boolean | null): Promise<void>;
  /** Returns the typed value of a Ceph option on this manager. */
  cephOption(name: string): Promise<any>;

  /** Returns a typed document. It is frozen; `structuredClone` gives a copy that you can change. */
  get<K extends keyof Documents>(name: K): Promise<DocumentOf<K>>;
  /** Returns any document, or null if it does not exist. It is frozen. */
  get<T = any>(name: DocumentName | (string & {})): Promise<T>;
  /** Like `get`, but also returns the document's version. */
  getVersioned<K extends keyof Documents>(name: K): Promise<{ version: number; value: DocumentOf<K> }>;
  getVersioned<T = any>(name: DocumentName | (string & {})): Promise<{ version: number; value: T }>;
  /**
   * Returns the named fields of every PG, such as `pgStats('pgid', 'state')`. It needs the document `pg_stats`, and costs a small part of
   * it. The result is frozen.
   */
  pgStats<F extends keyof PgStats>(...fields: F[]): Promise<readonly Pick<PgStats, F>[]>;
  /** Returns the newest counters by daemon name, such as `osd.0`. The result is frozen. */
  counters(filter?: { services?: string[]; prioLimit?: number }): Promise<Record<string, DaemonCounters>>;
  /** Samples `[time, value]`, or `[time, sum, count]` of an average, oldest first. */
  counter(type: string, id: string, path: string): Promise<number[][]>;
  /** Describes a daemon's counters, or by default those of all daemons. */
  perfSchema(type?: string, id?: string): Promise<Record<string, Record<string, CounterSchema>>>;
  /** Returns one host with its daemons. */
  server(hostname: string): Promise<Server>;
  /** Returns all hosts with their daemons. */
  servers(): Promise<Server[]>;
  /** Returns a daemon's metadata. */
  metadata(type: string, id: string): Promise<Record<string, string> | null>;
  /** Returns the status that a service daemon reports. */
  daemonStatus(type: string, id: string): Promise<Record<string, any>>;

  /** Replaces all health checks of this module; `{}` clears them. */
  setHealthChecks(checks: Record<string, HealthCheck>): Promise<void>;
  /** Writes to the cluster log. */
  clusterLog(level: 'debug' | 'info' | 'sec' | 'warning' | 'error', message: string, settings?: { channel?: 'cluster' | 'audit' }): Promise<void>;
  /** Sends one command line, such as `ceph osd out 3`. Quotes work as in a shell, but nothing is expanded. Check `retval`. */
  sendLine(line: string, settings?: { inbuf?: string; timeout?: number }): Promise<{ retval: number; stdout: string; stderr: string }>;
  /** Sends a command to the monitors or a daemon. It also resolves if the command fails, so check `retval`. */
  sendCommand(
    cmd: string | ({ prefix: string } & Record<string, unknown>),
    settings?: { target?: 'mon' | 'osd' | 'mds' | 'mgr'; id?: string; inbuf?: string; tag?: string | null; timeout?: number },
  ): Promise<{ retval: number; stdout: string; stderr: string }>;
  /** Calls a method of another module. */
  remote<T = any>(module: string, method: string, args?: unknown[], settings?: { kwargs?: Record<string, unknown>; timeout?: number }): Promise<T>;
  /** Calls a route of another module. The path must be percent-encoded. Needs the capability `call_routes`. */
  callRoute(module: string, method: string, path: string, request?: RouteCall): Promise<RouteCallResult>;
  /** Starts a server on a port that the manager keeps open across reloads and crashes. Call it in `serve`. Needs `keep_ports`. */
  listen(server: NetServer, address: string, port: number): Promise<void>;
  /** Publishes the module's address in `ceph mgr services`. Null removes it. */
  setUri(uri: string | null): Promise<void>;

  /** The OSDs, pools and PGs with their sizes and legal moves. Needs the document `placement`. */
  placementModel(): Promise<PlacementModel>;
  /** Computes the OSDs of each PG of a pool, or only of the PG with the number `seed`. Needs the document `osd_map`. */
  placement(pool: number, settings?: { seed?: number; draft?: OsdMapDraft }): Promise<GroupPlacement[]>;
  /** Computes upmap entries that would balance the pools, without applying them. Needs the document `osd_map`. */
  upmaps(pools: string[], settings?: { maxDeviation?: number; maxMoves?: number; draft?: OsdMapDraft }): Promise<{ moves: number; upmap_items: UpmapItems }>;
  /** Returns the settings with which a librados client authenticates: paths, never a key. Needs the capability `rados`. */
  radosLogin(): Promise<{ name: string; cluster: string; conf: string | null; options: Record<string, string> }>;
  /**
   * Returns all counters in a compact form, for large clusters. A daemon's values begin at its index in `starts`. Each counter has one
   * value, but an average has two: sum and count.
   */
  counterTable(): Promise<{ groups: { type: string; ids: string[]; starts: number[]; counters: { path: string; type: number }[] }[]; values: BigUint64Array }>;
  /** Returns this module's address on the active manager. Needs the document `mgr_map`. */
  activeUri(): Promise<string | null>;
  /** Makes daemons count operations by client, pool or object, until the module stops. Needs the document `perf_queries`. */
  addPerfQuery(service: 'osd' | 'mds', query: {
    key_descriptor: { type: string; regex: string }[];
    performance_counter_descriptors: string[];
    limit?: { order_by: string; max_count: number };
  }): Promise<number>;
  /** What was reported to a query since the last call. */
  takePerfQuery(id: number): Promise<{ rows: { key: string[][]; counters: [number, number][] }[]; dropped: number; delayed_ranks: number[]; reported: number }>;
  removePerfQuery(id: number): Promise<void>;
  /** Renders a Scriban template in the manager. An error in it gives a `HostError`. */
  renderTemplate(template: string, values?: object): Promise<string>;
  /** Registers a librados client, which the monitors then blocklist on failover. Call it once the client is connected. */
  registerClient(addresses: string, settings?: { name?: string; replace?: boolean }): Promise<void>;
  /** Unregisters a client that has been closed. */
  unregisterClient(addresses: string, settings?: { name?: string }): Promise<void>;
}

/** All upmap pairs of each PG, by PG ID such as `1.a`. */
export type UpmapItems = Record<string, [from: number, to: number][]>;

/** Changes to the OSD map to simulate. */
export interface OsdMapDraft {
  weights?: Record<number, number>;
  compat_weights?: Record<number, number>;
  upmap_items?: UpmapItems;
}

/** The up set and the acting set of a PG. */
export interface GroupPlacement {
  up: number[];
  up_primary: number;
  acting: number[];
  acting_primary: number;
}

// ---- Modules.

/** Why a module is shut down. Only after `'disable'` does no other instance follow. */
export type ShutdownReason = 'reload' | 'disable' | 'failover' | 'exit';

/** The life cycle functions of a module. */
export interface ModuleFunctions<M> {
  /** Called first. It must not start any work, because the old code still runs during a reload. */
  load?(mgr: M): void | Promise<void>;
  /** True, or the reason why the module cannot run here. */
  canRun?(mgr: M): true | string | Promise<true | string>;
  /** The module's own work, from its start until the signal is aborted. When it throws, the module is restarted. */
  serve?(mgr: M, signal: AbortSignal): void | Promise<void>;
  /** Replaces `serve` on a standby manager if the manifest has `"standby": "serve"`. It has read-only access. */
  serveStandby?(mgr: M, signal: AbortSignal): void | Promise<void>;
  /** Options have changed; `mgr.options` has the new values. */
  configNotify?(changed: string[], mgr: M): void | Promise<void>;
  /** Releases the module's resources. The SDK then waits for `serve` to return. */
  shutdown?(mgr: M, reason: ShutdownReason): void | Promise<void>;
  /** Returns up to 128 MiB of JSON for the instance that replaces this one in a reload. Called after `shutdown`. */
  exportState?(mgr: M): unknown;
  /** Takes the state of the replaced instance, before any command or notification and before `serve`. */
  importState?(state: any, mgr: M): void | Promise<void>;
}

/** The argument of `defineModule`. It can also have the members of `ModuleFunctions`. */
export interface ModuleDefinition<O extends OptionTable, S extends string, X extends MetricTable = any, R extends string = string>
  extends ModuleFunctions<Mgr<O, X>> {
  /** An `OptionDeclaration` for each option's name. */
  options?: O;
  /** Converts stored data to the manifest's `store_version`, before any command. It can run again. In a class, it is a method. */
  migrateStore?(fromVersion: number, mgr: Mgr<O, X>): void | Promise<void>;
  /** Exported by the `prometheus` module as `ceph_module_MODULE_NAME`, and updated through `mgr.metrics`. */
  metrics?: X;
  /** Work that the manager starts at intervals or at fixed times, by name. */
  schedules?: Record<string, Schedule<Mgr<O, X>, NoInfer<keyof O & string>>>;
  /** Long work in steps, by name. `mgr.jobs.start` starts it. */
  jobs?: Record<string, JobDefinition<Mgr<O, X>>>;
  /** HTTP handlers by method and path, such as `'GET /osds/{id}'`. The `rest` module serves them. */
  routes?: { [K in R]: Route<NoInfer<K>, Mgr<O, X>> };
  /** Applications of a web framework, by their path below the module's routes, such as `'/app'`. They need Node.js. */
  mounts?: Record<string, Mount<Mgr<O, X>>>;
  /** Commands by their signature in Ceph's syntax: `'hello name=person,type=CephString,req=false'`. */
  commands?: { [K in S]: Command<NoInfer<K>, Mgr<O, X>> };
  /** Handlers by notification type. The next notification of a type is delivered when the previous one has been handled. */
  notify?: NotifyTable<Mgr<O, X>>;
  /** What other modules may call. */
  methods?: MethodTable<Mgr<O, X>>;
}

declare const mark: unique symbol;

/** A declared module, ready to be exported by default. */
export interface Module {
  readonly [mark]: true;
}

/**
 * Declares a module. The entry file's default export must be its result, or a class that extends `MgrModule`.
 *
 * If `plugin.json` has an `entry`, only that file is tried. Otherwise the entry file is the first that exists of `exports` or `main`
 * in `package.json`, `index.js`, `index.mjs`, `index.cjs`, `index.ts` and `index.mts`.
 */
export function defineModule<
  const O extends OptionTable = {}, const S extends string = string, const X extends MetricTable = {}, const R extends string = string,
>(definition: ModuleDefinition<O, S, X, R>): Module;

/**
 * The base of modules written as a class: the declarations are statics, the functions of `defineModule` are methods, and a
 * handler may be the name of a method. One object is made per process; its constructor gets the manager.
 */
export abstract class MgrModule<O extends OptionTable = any, X extends MetricTable = any> {
  static options?: OptionTable;
  static metrics?: MetricTable;
  static schedules?: Record<string, ScheduleTiming & { handler: string | Schedule<Mgr>['handler'] }>;
  static jobs?: Record<string, JobDefinition<Mgr, string>>;
  static routes?: Record<string, Omit<Route<string, Mgr>, 'handler'> & { handler: string | Route<string, Mgr>['handler'] }>;
  static mounts?: Record<string, Mount<Mgr, string>>;
  static commands?: Record<string, Omit<Command<any, any>, 'handler'> & { handler: string | Command<any, any>['handler'] }>;
  static notify?: Record<string, string | ((event: NotifyEvent<any>, mgr: Mgr) => void | Promise<void>)>;
  static methods?: Record<string, string | Method['handler'] | (Omit<Method, 'handler'> & { handler: string | Method['handler'] })>;
  constructor(mgr: Mgr<O, X>);
  protected readonly mgr: Mgr<O, X>;
}

export interface MgrModule<O extends OptionTable = any, X extends MetricTable = any> extends ModuleFunctions<Mgr<O, X>> {}

/** Fails a command with an errno value and an error message, without a stack trace. */
export class CommandError extends Error {
  /** @param errno a name (`'ENOENT'`) or a number of either sign. */
  constructor(errno: string | number, message: string);
  /** Negative. */
  readonly errno: number;
}

/** The host, the cluster or another module refused or failed a call. */
export class HostError extends Error {
  constructor(errno: string | number, message: string, traceback?: string);
  /** Negative: -13 when the manifest does not allow the call. */
  readonly errno: number;
  /** The stack trace of another module's method that threw. */
  readonly traceback?: string;
}
