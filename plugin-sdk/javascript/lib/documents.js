'use strict';

const { freezeDeeply } = require('./freeze.js');
const { collectGarbage } = require('./garbage.js');
const { readJson } = require('./json-files.js');

const MAX_HELD = 64;
const ATTEMPTS = 4;
const LARGE_BYTES = 16 * 1024 * 1024;
const IDLE_MS = 30_000;

/**
 * Cluster state by name: parsed once per version, however many ask. It is frozen, because all readers and later versions share it.
 * No local variable refers to a held document during a wait, because that would keep it in memory while its successor is parsed.
 */
class Documents {
  #call;
  #shared;
  #held = new Map();
  #loads = new Map(); // By key, the last file that is being parsed or waits for its turn.

  /** @param shared one object per version for everybody; otherwise each reader gets its own copy. */
  constructor(call, shared) {
    this.#call = call;
    this.#shared = shared;
  }

  /** @returns a promise of `{version, value}`; version 0 and null when the host knows no such document. */
  async read(method, key, params) {
    const { version, value } = await this.#current(method, key, params);
    return { version, value: this.#shared ? value : structuredClone(value) };
  }

  async #current(method, key, params) {
    // Each reader asks for itself: an answer that is already under way may be older than what this reader was notified of.
    const have = this.#held.get(key)?.version;
    const known = have === undefined ? {} : { have, ...(method === 'get' && { changes: true }) };
    let answer = await this.#call(method, { ...params, ...known });
    if (answer.unchanged || answer.changes !== undefined) {
      const document = this.#fromCache(key, have, answer);
      if (document !== undefined) {
        return document;
      }
      answer = await this.#call(method, params); // It was released or replaced meanwhile.
    }
    return this.#fromCache(key, have, answer) ?? this.#inTurn(key, () => this.#load(method, key, params, have, answer));
  }

  /** The document that `answer` names, or a later version that another reader has fetched. Undefined if it has to be read. */
  #fromCache(key, have, answer) {
    const held = this.#held.get(key);
    const version = answer.unchanged ? have : answer.version;
    if (held !== undefined && version > 0 && (held.version === version || (held.version > version && held.version !== have))) {
      return this.#keep(key, held);
    }
    if (answer.changes !== undefined) {
      const isBase = held !== undefined && held.version === have;
      return isBase ? this.#keep(key, { version, value: withChanges(held.value, answer.changes), size: held.size }) : undefined;
    }
    const isInline = !answer.unchanged && answer.path === undefined;
    return isInline ? this.#keep(key, { version, value: freezeDeeply(answer.value ?? null), size: 0 }) : undefined;
  }

  #inTurn(key, load) {
    const result = (this.#loads.get(key) ?? Promise.resolve()).then(load);
    const finish = () => {
      if (this.#loads.get(key) === turn) {
        this.#loads.delete(key);
      }
    };
    const turn = result.then(finish, finish);
    this.#loads.set(key, turn);
    return result;
  }

  async #load(method, key, params, have, firstAnswer) {
    let answer = firstAnswer;
    for (let attempt = 1; ; attempt++) {
      const document = this.#fromCache(key, have, answer);
      if (document !== undefined) {
        return document;
      }
      if (answer.size >= LARGE_BYTES && this.#forget(key)) {
        await new Promise(setImmediate); // The readers of the previous turn must finish with the old version first.
        collectGarbage();
      }
      try {
        return this.#keep(key, { version: answer.version, value: freezeDeeply(await readJson(answer.path)), size: answer.size });
      } catch (error) {
        if (error.code !== 'ENOENT' || attempt === ATTEMPTS) {
          throw error;
        }
      }
      answer = await this.#call(method, params); // A newer version has replaced the file before it was read.
    }
  }

  #keep(key, document) {
    if (document.version > 0 && document.version >= (this.#held.get(key)?.version ?? 0)) {
      this.#forget(key);
      const timer = document.size >= LARGE_BYTES ? this.#releaseLater(key) : undefined;
      this.#held.set(key, { ...document, timer });
      if (this.#held.size > MAX_HELD) {
        this.#forget(this.#held.keys().next().value);
      }
    }
    return document;
  }

  #releaseLater(key) {
    const timer = setTimeout(() => {
      this.#forget(key);
      collectGarbage();
    }, IDLE_MS);
    timer.unref?.();
    return timer;
  }

  #forget(key) {
    clearTimeout(this.#held.get(key)?.timer);
    return this.#held.delete(key);
  }
}

/** The next version of a document. What did not change is the same object in both, and the older one stays as it is. */
function withChanges(value, { set = {}, items = {} }) {
  const next = { ...value, ...freezeDeeply(set) };
  for (const [name, elements] of Object.entries(items)) {
    const list = [...value[name]];
    for (const [index, element] of elements) {
      list[index] = freezeDeeply(element);
    }
    next[name] = Object.freeze(list);
  }
  return Object.freeze(next);
}

module.exports = { Documents };
