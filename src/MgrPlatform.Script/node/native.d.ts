// What .NET gives the files of this folder; see ../Bindings. A failure is an Error with Node's `code`.
type Done<T> = (error: Error | null, value?: T) => void;

export const facts: { pid: number; execPath: string; folder: string; hostname: string; arch: string; env: Record<string, string> };
export function now(): number;
export function exit(code: number): never;
export function collectWhenIdle(): void;
export function print(stream: 1 | 2, text: string): void;
export function schedule(ms: number, callback: () => void): number;
export function unschedule(id: number): void;

export function currentFlow(): unknown;
export function setFlow(flow: unknown): void;
export function freezeDeeply(value: unknown): void;

export function encode(text: string, encoding: string): ArrayBuffer;
export function decode(bytes: ArrayBufferView, encoding: string): string;
export function byteLength(text: string): number;
export function isUtf8(bytes: ArrayBufferView): boolean;
export function fill(bytes: ArrayBufferView, pattern: ArrayBufferView): void;
export function random(bytes: ArrayBufferView): void;
export function hash(algorithm: string, bytes: ArrayBufferView, key?: ArrayBufferView): ArrayBuffer;
export function sameBytes(one: ArrayBufferView, other: ArrayBufferView): boolean;

/** Null when there is none. */
export function stat(path: string): [isFile: boolean, size: number, mtimeMs: number] | null;
export function read(path: string): ArrayBuffer;
export function write(path: string, bytes: ArrayBufferView, flag: string, mode: number): void;
export function list(path: string, recursive: boolean): string[];
export function mkdir(path: string, mode: number): void;
export function remove(path: string, recursive: boolean): void;
export function rename(from: string, to: string): void;

/** Scheme, user and password, host, port, path, query, fragment; null for what is no URL. */
export function parseUrl(text: string, base?: string): string[] | null;
/** Port 0: a Unix socket. `data` gets null at the end. */
export function connect(host: string, port: number, connected: () => void, data: Done<ArrayBuffer | null>): {
  write(bytes: ArrayBufferView | string, done?: () => void): void; waiting(): number; end(done: () => void): void; close(): void;
};
/** Gives the function that aborts it. Headers are names and values in turn. `proxy` (a URL) and `ca` (PEM) may be empty. */
export function request(
  method: string, url: string, headers: string[], body: ArrayBufferView, route: { follows: boolean; proxy: string; ca: string },
  head: (status: number, text: string, headers: string[]) => void, data: Done<ArrayBuffer | null>): () => void;
