import type { IncomingMessage, ServerResponse } from 'node:http';
import type { RouteRequest } from './routes.js';

/**
 * A mounted application: a `ListenerMount` or a `FetchMount`. Its factory is called when the module starts, next to `serve`, and
 * requests wait until it has returned. If it throws, the module is restarted. In a class, a factory can be the name of a method.
 */
export type Mount<M, Name = never> = ListenerMount<M, Name> | FetchMount<M, Name>;

/** What both kinds of mount can declare. */
export interface MountSettings {
  /** One sentence that describes the application. */
  desc?: string;
  /** What the client's key needs for GET and HEAD. The default is `r`. Only a full key has `admin`. */
  readPerm?: 'r' | 'rw' | 'admin';
  /** What it needs for other methods. The default is `rw`, or `admin` if reads need that. It cannot be below `readPerm`. */
  writePerm?: 'r' | 'rw' | 'admin';
  /** The size of the largest request body. The default is 1 MiB. */
  maxBodyBytes?: number;
  /** A request that has one of these headers is refused, unless the application implements it and lists it here. */
  bodyHeaders?: readonly ('Content-Range' | 'Content-Encoding')[];
  /** The path of the application's own OpenAPI document below the mount, such as `/openapi.json`. */
  openapi?: string;
}

/** Mounts a request listener of `node:http`, such as an application of Express. */
export interface ListenerMount<M, Name = never> extends MountSettings {
  /** Returns the listener, as in `(mgr) => app`. */
  listener: Name | ((mgr: M) => MountedListener | Promise<MountedListener>);
  fetch?: never;
}

/** Mounts a handler that takes a `Request` and returns a `Response`, such as that of Hono. */
export interface FetchMount<M, Name = never> extends MountSettings {
  /** Returns the handler, as in `(mgr) => app.fetch`. */
  fetch: Name | ((mgr: M) => MountedFetch<M> | Promise<MountedFetch<M>>);
  listener?: never;
}

/** An exception before the end of the response fails only that request, even if a callback or a timer of the request throws it. */
export type MountedListener = (request: MountedRequest, response: ServerResponse) => unknown;

/** A listener's request. Its `url` is below the mount. Its socket has no `remoteAddress`, and is `encrypted` if the client uses TLS. */
export interface MountedRequest extends IncomingMessage {
  /** The path of the mount as the client sees it, without a trailing slash. */
  baseUrl: string;
  /** `baseUrl` followed by `url`. */
  originalUrl: string;
  user: MountUser;
}

/** The path of the request's URL is below the mount. The request's `signal` is aborted when the client disconnects. */
export type MountedFetch<M> = (request: Request, env: MountEnv<M>) => Response | Promise<Response>;

/** The client of a request. The manager supplies it, so a client cannot forge it. */
export interface MountUser {
  /** The identity of the client's API key. By default, it is the key's name. */
  readonly caller: string;
  /** The kind of that key, or `unknown` if it was not reported. */
  readonly keyKind: RouteRequest['keyKind'];
}

/** The second argument of a fetch handler, which is `c.env` in Hono. */
export interface MountEnv<M> extends MountUser {
  /** The path of the mount as the client sees it, without a trailing slash. */
  readonly basePath: string;
  readonly mgr: M;
}

export {};
