// A temporary cluster for the tests of a module. The guide is docs/start/testing.md.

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
  /** Other modules, which start first. Each is a plugin's directory, a package or a bundled module's name. */
  modules?: (string | URL)[];
}

export interface ClusterResponse {
  status: number;
  /** The body as UTF-8, with invalid bytes replaced. */
  text: string;
  /** The headers that a client gets, with lowercase names. */
  readonly headers: Record<string, string>;
  readonly body: Buffer;
}

/** A server-sent event. */
export interface ClusterEvent {
  /** The default is `message`. */
  event: string;
  data: string;
  id: string | null;
}

/**
 * A response that is read as it arrives: as an async iterable of Buffers, or with `nextEvent`. A read rejects with a `ClusterError` if
 * the response was aborted, or if nothing arrives for 30 seconds.
 */
export interface ClusterStream extends AsyncIterable<Buffer>, AsyncDisposable {
  readonly status: number;
  /** The headers that a client gets, with lowercase names. */
  readonly headers: Record<string, string>;
  /** Waits for the next server-sent event. Returns null at the end of the response. */
  nextEvent(): Promise<ClusterEvent | null>;
  /** Disconnects, as a client does that leaves. */
  close(): Promise<void>;
}

/** A call, a command or a handler of the module has failed. */
export class ClusterError extends Error {
  /** Positive. */
  readonly errno: number;
}

/** A temporary cluster with the plugin enabled. Each call resolves when the manager and the module have reacted to it. */
export class Cluster implements AsyncDisposable {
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
   * Calls a route of the module, by default with a full key named `test`. Bytes, a stream, a `Blob`, `FormData` and
   * `URLSearchParams` are sent as `fetch` sends them, and any other body as JSON.
   * The status is 403 if the key lacks the route's permission. For an event stream or a response above 64 MiB, use `stream`.
   */
  request(
    method: string, path: string, body?: unknown,
    options?: { headers?: Record<string, string>; caller?: string; keyKind?: 'full' | 'read_only' | 'module' | 'module_admin' },
  ): Promise<ClusterResponse>;
  /** Like `request`, but resolves before the response's body. The test can make other calls while the stream is open. */
  stream(...request: Parameters<Cluster['request']>): Promise<ClusterStream>;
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
  /** Calls `close` at the end of the block that has `await using cluster = await Cluster.start(...)`. */
  [Symbol.asyncDispose](): Promise<void>;
}
