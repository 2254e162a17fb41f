import type { FileHandle } from 'node:fs/promises';
import type { Readable } from 'node:stream';

type ParameterNames<S extends string> = S extends `${string}{${infer Name}}${infer Rest}` ? Name | ParameterNames<Rest> : never;

/** The path parameters of a declaration: `RouteParameters<'GET /osds/{id}'>` is `{ id: string }`. */
export type RouteParameters<S extends string> = Readonly<Record<string extends S ? string : ParameterNames<S>, string>>;

export interface RouteRequest<S extends string = string> {
  readonly method: string;
  /** The path below the module's routes, such as `/osds/3`. */
  readonly path: string;
  readonly params: RouteParameters<S>;
  readonly query: URLSearchParams;
  /** By lowercase name, without credentials. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** On a route with `maxBodyBytes`, this property, `text` and `json` throw. */
  readonly body: Buffer;
  /**
   * The body as a stream, which is readable until the response is complete. If the body is cut off, an iteration or a `pipeline` fails
   * with an `AbortError`, so its end means that the body is complete. On Jint, it is only an async iterable of Buffers.
   */
  readonly stream: Readable;
  /** The identity of the client's API key. By default, it is the key's name. */
  readonly caller: string;
  /** The kind of that key, or `unknown` if it was not reported. */
  readonly keyKind: 'full' | 'read_only' | 'module' | 'module_admin' | 'unknown';
  /** The client waits no longer than this. A route with `maxBodyBytes` has no deadline. */
  readonly deadlineMs: number | undefined;
  /** Aborted when the response is no longer needed, and when a streamed response is over for any reason. */
  readonly signal: AbortSignal;
  /**
   * The body as UTF-8 text. Throws a `RouteError` with status 400 for invalid text or a body with a `content-range`, and with status 415
   * for a body with a `content-encoding`.
   */
  text(): string;
  /** The parsed `text()`. Throws a `RouteError` with status 400 if the body is not JSON. */
  json(): unknown;
}

/**
 * A string is sent as text, bytes as they are, and nothing as status 204. A `CommandResult` is sent as
 * its stdout or as an error, and a `RouteStream` as its data arrives. Everything else is sent as JSON.
 */
export type RouteBody = string | Uint8Array | RouteStream | object | number | boolean | null | undefined | void;

/**
 * A body that is streamed: a `Readable`, a web `ReadableStream`, a generator or another async iterable of strings or bytes, a file or
 * server-sent events. The SDK closes it. An error in it aborts the transfer, because the status was already sent. A `FileHandle` of a
 * regular file is sent from its first byte. It supports `Range`, as do a `Blob` and an `fs.createReadStream` of a whole file.
 * Jint has only generators, async iterables and `EventStream`.
 */
export type RouteStream = AsyncIterable<string | Uint8Array> | Generator<string | Uint8Array> | FileHandle | Blob | EventStream;

/** An item of an `EventStream`. A line break in `id` or `event` aborts the stream. */
export interface ServerEvent {
  /** Text, or any other value as JSON. */
  data?: unknown;
  /** A browser that reconnects sends the last one in the header `last-event-id`. */
  id?: string | number;
  /** The name that a browser's listener uses. */
  event?: string;
  /** The milliseconds that a browser waits before it reconnects. */
  retry?: number;
}

/** A response with server-sent events. A generator must pass `request.signal` to what it awaits, so that it stops with the stream. */
export class EventStream {
  constructor(events: AsyncIterable<string | ServerEvent> | Iterable<string | ServerEvent>);
  readonly events: AsyncIterable<string | ServerEvent> | Iterable<string | ServerEvent>;
}

/** A JSON Schema. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/**
 * Describes a route for the OpenAPI document. A request that does not match gets status 400. The schemas of a request can use `type`,
 * `enum`, `const`, `pattern`, the bounds of numbers, strings and arrays, `items`, `properties`, `required`, `additionalProperties` and
 * `anyOf`. `format` and `default` are only documented.
 */
export interface RouteSchema {
  /** An object with a property for each parameter of the path. The handler still gets strings. */
  params?: JsonSchema;
  /** An object with a property for each parameter of the query. The handler still gets strings. */
  query?: JsonSchema;
  body?: JsonSchema;
  /**
   * The body for each status that the handler returns, or null for none. Responses are not checked. Bytes, files and streams are
   * `{ type: 'string', format: 'binary' }`, and an `EventStream` is `{ type: 'string', contentMediaType: 'text/event-stream' }`.
   */
  responses?: Readonly<Record<number, JsonSchema | null>>;
}

export interface Route<S extends string, M> {
  /** One sentence for the OpenAPI document. */
  desc?: string;
  /**
   * What the client's key needs. The default is `r` for GET and `rw` for other methods. Only a full key has `admin`. If the handler is
   * also a command, the default is `admin` for the command's permission `*`, and `rw` for any other except `r`.
   */
  perm?: 'r' | 'rw' | 'admin';
  schema?: RouteSchema;
  /** Lets the handler read a body of up to this size from `request.stream`. The schema then cannot have a `body`. */
  maxBodyBytes?: number;
  /** With `maxBodyBytes`, a request that has one of these headers is refused, unless the handler implements it and lists it here. */
  bodyHeaders?: readonly ('Content-Range' | 'Content-Encoding')[];
  /**
   * A `RouteError` gives its status. A `CommandError` gives the status for its errno value. Any other exception gives
   * status 500, and its stack trace goes to the module's log.
   */
  handler(request: RouteRequest<S>, mgr: M): RouteResponse | RouteBody | Promise<RouteResponse | RouteBody>;
}

/** A route's result with its own status or headers. */
export class RouteResponse {
  constructor(body?: RouteBody, settings?: { status?: number; headers?: Record<string, string> });
  readonly body: RouteBody;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
}

/** Thrown by a route's handler: the client gets problem details with the status and the message. */
export class RouteError extends Error {
  /** @param status from 400 to 599. */
  constructor(status: number, message: string);
  readonly status: number;
}

/** A request to another module's route. */
export interface RouteCall {
  query?: Record<string, string | readonly string[]>;
  headers?: Record<string, string>;
  body?: string | Uint8Array;
  /** The default is this module's name. */
  caller?: string;
  /** Must be `full` for a route with the permission `admin`. */
  keyKind?: 'full' | 'read_only' | 'module' | 'module_admin';
  /** Must be true for a route with the permission `rw` or `admin`. */
  mayWrite?: boolean;
  /** In milliseconds. */
  timeout?: number;
}

export interface RouteCallResult {
  status: number;
  headers: Record<string, string>;
  body: Buffer;
}

export {};
