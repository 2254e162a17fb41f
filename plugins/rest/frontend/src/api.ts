// The REST interface. The key lives in this tab and travels in a header: no cookie is there for another site to use.
const ROOT = '../api/v2/';
const PATIENCE_MS = 20_000;

export interface Session { name: string; read_only: boolean }
export interface History { time: number[]; series: Record<string, number[] | undefined> }
export interface Reply { output: unknown; stdout: string; stderr: string }
export type Values = Record<string, string | string[] | boolean>;

/** Tells of the cluster's events by their type, and of 'refused' when the key does not hold. */
export const events = new EventTarget();

export function setKey(key: string): void {
  sessionStorage.setItem('key', key);
}

export const hasKey = (): boolean => Boolean(sessionStorage.getItem('key'));

export function sentence(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The request may have arrived, so a change that fails with this error may have been made. */
export class NoReplyError extends Error {}

/** The manager has refused the key. */
export class KeyError extends Error {
  /** The manager's sentence about it, if the key has expired. */
  readonly expiry?: string;

  constructor(detail: string) {
    const expiry = /Key '[^']+' expired at \S+\./.exec(detail)?.[0];
    super(expiry ?? 'This key is not valid.');
    this.expiry = expiry;
  }
}

/** A command that failed, and printed something all the same. */
class CommandError extends Error {
  readonly stdout: string;

  constructor(message: string, stdout: string) {
    super(message);
    this.stdout = stdout;
  }
}

/** The output of the command that failed with this error, if it has any. */
export function outputOf(error: unknown): Reply | undefined {
  if (!(error instanceof CommandError)) {
    return undefined;
  }
  const reply = { output: null, stdout: error.stdout, stderr: '' };
  try {
    return /^\s*[{[]/.test(error.stdout) ? { ...reply, output: JSON.parse(error.stdout) } : reply;
  } catch {
    return reply;
  }
}

async function request(path: string, settings: RequestInit): Promise<Response> {
  const key = sessionStorage.getItem('key');
  const response = await fetch(ROOT + path, { ...settings, headers: key ? { Authorization: `Bearer ${key}` } : {} }).catch(() => {
    if (settings.signal?.aborted) {
      throw new NoReplyError('The request to the manager timed out.');
    }
    throw new NoReplyError("The manager is not responding. After a failover, 'ceph mgr services' shows the new address.");
  });
  if (response.status === 401) {
    const error = new KeyError((await response.json().catch(() => ({}))).detail ?? '');
    setKey('');
    events.dispatchEvent(new CustomEvent('refused', { detail: error }));
    throw error;
  }
  if (!response.ok) {
    const { detail = `The request failed with HTTP status ${response.status}.`, stdout } = await response.json().catch(() => ({}));
    if ([502, 504].includes(response.status) && !stdout) {
      throw new NoReplyError(detail); // A proxy has lost the manager, or the manager has stopped waiting for the command.
    }
    throw stdout ? new CommandError(detail, stdout) : new Error(detail);
  }
  return response;
}

export async function get<T>(path: string): Promise<T> {
  return (await request(path, { signal: AbortSignal.timeout(PATIENCE_MS) })).json();
}

export async function post<T>(path: string, body: object, timeoutSeconds: number): Promise<T> {
  return (await request(path, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(1000 * timeoutSeconds) })).json();
}

export function queryOf(values: Values): string {
  return String(new URLSearchParams(Object.entries(values).flatMap(([name, value]) => [value].flat().map((one) => [name, String(one)]))));
}

export async function run(prefix: string, values: Values, onlyReads = false): Promise<Reply> {
  const command = { ...values, prefix };
  const response = await (onlyReads
    ? request(`cluster/command?${queryOf(command)}`, {})
    : request('cluster/command', { method: 'POST', body: JSON.stringify(command) }));
  return response.json().catch(() => {
    throw new NoReplyError("The manager's reply is incomplete.");
  });
}

/** Unlike run(), it times out. A monitor command gets no reply while the monitors have no quorum. */
export const query = (command: Values): Promise<Reply> => get<Reply>(`cluster/command?${queryOf(command)}`);

/** The line that creates a key, which the refusal of a request without a key ends with. A sidecar's is not for Ceph's CLI. */
export async function readKeyAdvice(): Promise<string | undefined> {
  const { detail } = await (await fetch(`${ROOT}session`, { signal: AbortSignal.timeout(PATIENCE_MS) })).json();
  return /run: (.+)/.exec(detail)?.[1];
}

/** Server-sent events, read by hand: EventSource cannot send a header. */
export async function listen(signal: AbortSignal): Promise<void> {
  const types = ['osd_map', 'mon_map', 'fs_map', 'health', 'pg_summary'].map((type) => `type=${type}`).join('&');
  while (!signal.aborted) {
    try {
      const reader = (await request(`events?${types}`, { signal })).body!.pipeThrough(new TextDecoderStream()).getReader();
      for (let rest = '', piece = await reader.read(); !piece.done; piece = await reader.read()) {
        const lines = (rest + piece.value).split('\n');
        rest = lines.pop()!;
        lines.filter((line) => line.startsWith('event: ')).forEach((line) => events.dispatchEvent(new Event(line.slice(7))));
      }
    } catch {
      // The pages' own requests fail too, and say why.
    }
    await new Promise((resolve) => setTimeout(resolve, 2000));
  }
}
