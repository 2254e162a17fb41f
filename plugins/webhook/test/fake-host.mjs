import { fileURLToPath } from 'node:url';
import { Runner } from '../../../plugin-sdk/javascript/lib/runner.js';

export const FSID = '00000000-0000-0000-0000-000000000000';

/** Runs a definition of the module in the test's process, so that the test can give it a clock. It validates nothing. */
export class FakeHost {
  #runner;
  #nextId = 1;
  #documents = new Map();
  #logs = [];

  store = {};
  /** What the module's `load` was given. */
  mgr;

  constructor(definition) {
    const connection = {
      backlog: 0,
      closeStreams() {},
      call: async (method, params) => this.#answer(method, params),
      notify: (method, params) => method === 'log' && this.#logs.push(...params.lines),
    };
    const load = (mgr) => {
      this.mgr = mgr;
      return definition.load(mgr);
    };
    this.#runner = new Runner(connection, async () => ({ ...definition, load }));
  }

  get logs() {
    this.#runner.log.flush();
    return this.#logs;
  }

  async start(store, options) {
    this.store = store;
    const path = fileURLToPath(new URL('..', import.meta.url));
    await this.#request('initialize', { module: 'webhook', path, fsid: FSID, options: { log_level: 'debug', ...options }, store });
    await this.#request('start', {});
  }

  stop() {
    return this.#request('shutdown', {});
  }

  command(cmd, { inbuf = '' } = {}) {
    const base64 = Buffer.from(inbuf).toString('base64');
    return this.#request('command', { cmd: typeof cmd === 'string' ? { prefix: cmd } : cmd, inbuf_base64: base64 });
  }

  setDocument(name, value) {
    this.#documents.set(name, { version: (this.#documents.get(name)?.version ?? 0) + 1, value });
  }

  /** Waits until the module has handled the notification. `document` first replaces the document of that name. */
  notify(type, { id = '', document } = {}) {
    if (document !== undefined) {
      this.setDocument(type, document);
    }
    return this.#request('notify', { type, id });
  }

  #request(method, params) {
    return this.#runner.request(method, params, this.#nextId++);
  }

  #answer(method, params) {
    switch (method) {
      case 'get': return structuredClone(this.#documents.get(params.name)) ?? { version: 0, value: null };
      case 'set_store': return this.#write(params);
      // There is no Scriban here, so a template yields its own input. WebhookTests.cs covers the real templates.
      case 'render': return { text: JSON.stringify(params.values) };
      default: throw new Error(`the fake host has no method ${method}`);
    }
  }

  #write({ key, value }) {
    if (value === null) {
      delete this.store[key];
    } else {
      this.store[key] = value;
    }
    this.#runner.notification('store', value === null ? { removed: [key] } : { set: { [key]: value } });
    return {};
  }
}
