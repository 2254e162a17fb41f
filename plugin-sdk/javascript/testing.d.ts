// A host in memory, for the tests of a module. The reference is docs/module-authors/testing.md.

import type { ClusterLogEntry, DaemonCounters, Labels, Mgr, Module, MgrModule, ShutdownReason, Table, TableCell } from 'mgrp';

export interface TestHostSettings {
  /** The default is the manifest's name in a strict host, and otherwise `test`. */
  name?: string;
  entry?: string;
  /** Enforces the manifest's capabilities and the commands' argument declarations, as the manager does. */
  strict?: boolean;
  /** The manifest, its file or its directory. It implies `strict`. The default is the nearest `plugin.json` above the test file. */
  manifest?: string | URL | { name?: string; capabilities?: object; limits?: object; [field: string]: unknown };
  /** A file from `mgrp snapshot`. It provides the documents, the daemons' metadata, the fsid, the Ceph version and the time. */
  snapshot?: string | URL;
  /** Where the clock starts. The default is the snapshot's time, or 2026-01-01T00:00:00Z. */
  now?: Date | string;
}

export interface TestReply {
  retval: number;
  /** Empty if the command returned a table. */
  stdout: string;
  stdout_base64?: string;
  stderr: string;
  table?: Pick<Table, 'columns' | 'rows'>;
  /** The findings as the manager receives them. The test host neither renders them nor applies `failOn`. */
  findings?: Record<string, unknown>;
  /** The rows of a table as objects, as with `--format json`. */
  rows?: Record<string, TableCell>[];
}

export interface TestRequest {
  headers?: Record<string, string>;
  body?: string | Uint8Array;
  /** A value to send as the body. */
  json?: unknown;
  /** The name of the client's key. */
  caller?: string;
  /** False simulates a read-only key. */
  mayWrite?: boolean;
}

export interface TestResponse {
  status: number;
  /** Only the headers that the handler has set. */
  headers: Record<string, string>;
  /** Undefined unless the handler returned a JSON value. */
  json: any;
  text: string;
  body: Buffer;
}

export interface HistogramValue {
  count: number;
  sum: number;
  /** The observations in each bucket, not cumulative, followed by those above the last bucket. */
  counts: number[];
}

/** The cluster that a module sees in a test host. */
export interface TestHostState {
  /** Documents by name, as `mgr.get` gives them. */
  documents?: Record<string, unknown>;
  /** By daemon, `osd.0`; `samples` by path is what `mgr.counter` reads. */
  counters?: Record<string, Partial<DaemonCounters> & { samples?: Record<string, number[][]> }>;
  /** By daemon, `osd.0`. */
  metadata?: Record<string, Record<string, string>>;
  cephOptions?: Record<string, unknown>;
  /** Stored options, as text. */
  options?: Record<string, string>;
  store?: Record<string, string>;
  /** Handles the commands that the module sends. */
  onCommand?: (params: { target: string; id: string; cmd: { prefix: string; [name: string]: unknown }; inbuf: string }) =>
    { retval: number; stdout: string; stderr: string };
  /** Handles the module's calls to other modules. */
  onRemote?: (params: { module: string; method: string; args: unknown[]; kwargs: Record<string, unknown> }) => unknown;
  isAuthorized?: (params: { session: number; args: Record<string, string> }) => boolean;
}

/** An in-memory manager that runs one module and records what it does. */
export interface TestHost extends Required<TestHostState> {
  readonly mgr: Mgr;
  /** What the module has declared. */
  readonly declarations: { commands: { cmd: string; desc: string; perm: string; poll: boolean }[]; [name: string]: any };
  /** The module's current health checks. */
  health: Record<string, { severity: string; summary: string; count: number; detail: string[]; explanation?: string; remedy?: string }>;
  progress: Record<string, { id: string; message: string; fraction: number }>;
  uri: string | null;
  readonly logs: { level: string; message: string; name: string }[];
  clusterLog: { channel: string; level: string; message: string }[];
  sentCommands: { prefix: string; [name: string]: unknown }[];
  serveEnded: undefined | null | { message: string; traceback: string };
  /** The error messages of the calls that a strict host has refused, also of those that the module caught. */
  denied: string[];
  /** What `mgr.now()` returns. Only `advance` changes it. */
  readonly now: Date;

  /** Runs `serve`, when there is one. `state` is first passed to `importState`, as after a reload. */
  start(more?: { state?: unknown }): Promise<void>;
  /** Aborts `serve`, and runs `shutdown`. */
  stop(): Promise<void>;
  /** The same with a reason. For `'reload'` it returns what `exportState` returned. */
  stop(reason: ShutdownReason): Promise<unknown>;
  /** Runs a command of the module. */
  command(cmd: string | { prefix: string; [name: string]: unknown }, more?: { inbuf?: string; session?: number }):
    Promise<TestReply>;
  /** Moves the clock by a duration such as `'1h30m'`, and runs the schedules that become due, in order. Rejects if a run fails. */
  advance(duration: string): Promise<void>;
  /** Runs a schedule now, like `ceph module schedule run`. Rejects if the run fails. */
  runSchedule(name: string): Promise<void>;
  /** Calls a route: `request('GET', '/osds/3?detail=1')`. Rejects if the handler throws anything but a `RouteError`. */
  request(method: string, url: string, settings?: TestRequest): Promise<TestResponse>;
  /** The value of one series, or undefined if the series does not exist. */
  metric(name: string, labels?: Labels): number | HistogramValue | undefined;
  /** Sends a notification, and waits until the module has handled it. `document` first replaces the document of that name. */
  notify(type: string, more?: { id?: string | ClusterLogEntry; document?: unknown }): Promise<void>;
  setDocument(name: string, value: unknown): void;
  setOption(name: string, value: string | number | boolean): void;
  /** Calls a method as another module does. */
  remote(method: string, args?: unknown[], kwargs?: Record<string, unknown>): Promise<unknown>;
}

/** Loads a module into an in-memory host. It takes the result of `defineModule`, a class, or the path of a plugin directory. */
export function createTestHost(
  definition: Module | typeof MgrModule | string,
  state?: TestHostState & TestHostSettings,
): Promise<TestHost>;

/** Without options, the cluster has three recorded OSDs. */
export interface ClusterOptions {
  /** Generates a cluster with this many OSDs. */
  osds?: number;
  /** The generated cluster's number of PGs, a power of two. */
  pgs?: number;
  /** A file that `mgrp dev --from` accepts. */
  snapshot?: string | URL;
  /** Gives each generated HDD a DB device of this size, such as `300G`. */
  dbSize?: string;
  /** A file from `ceph module export`. The module starts on its data, and first migrates it if it is older. */
  store?: string | URL;
  /** The module's options, which are set before it starts. */
  options?: Record<string, string | number | boolean>;
  /** Starts the module in observe mode, as a sidecar does by default. */
  observe?: boolean;
}

export interface ClusterResponse {
  status: number;
  text: string;
}

/** A call, a command or a handler of the module has failed. */
export class ClusterError extends Error {
  /** Positive. */
  readonly errno: number;
}

/** A temporary cluster with the plugin enabled. Each call resolves when the manager and the module have reacted to it. */
export class Cluster {
  private constructor();
  /** Starts the cluster for the plugin in this directory. */
  static start(plugin: string | URL, options?: ClusterOptions): Promise<Cluster>;
  /** Runs a command line of `ceph`, and returns its output. */
  ceph(command: string, input?: string): Promise<string>;
  /** Runs a command line with `-f json`, and returns the parsed output. */
  json(command: string): Promise<any>;
  /** Runs a command of the `mgrp dev` prompt, such as `fill rbd 10%`, and returns its output. */
  prompt(command: string): Promise<string>;
  /** Returns a document as modules get it. */
  get(name: string): Promise<any>;
  /** Replaces a document for the rest of the test. */
  setDocument(name: string, value: unknown): Promise<void>;
  /** Sets the module's reply to a prefix, or to a command with these arguments. Output other than a string is sent as JSON. */
  setReply(
    command: string | Record<string, unknown>, output?: unknown, options?: { daemon?: string; errno?: number; message?: string },
  ): Promise<void>;
  /**
   * Calls a route of the module, by default with a full key named `test`. The body is sent as JSON. The status is 403 if the key lacks
   * the route's permission.
   */
  request(
    method: string, path: string, body?: unknown, key?: { caller?: string; keyKind?: 'full' | 'read_only' | 'module' },
  ): Promise<ClusterResponse>;
  /** Returns the value of a series or the sum of a histogram, or null if the series does not exist. */
  metric(name: string, labels?: Record<string, string | number>): Promise<number | null>;
  /** Moves the clock by a duration such as `1h30m`, and runs the schedules and job steps that become due. */
  advance(duration: string): Promise<void>;
  /** Stops an OSD, which is then down and in. */
  failOsd(osd: number): Promise<void>;
  /** Starts a stopped OSD. */
  startOsd(osd: number): Promise<void>;
  /** Completes all backfill that can proceed. */
  finishBackfill(): Promise<void>;
  /** Makes the standby manager active. */
  failover(): Promise<void>;
  /** Stops the cluster and deletes it. */
  close(): Promise<void>;
}
