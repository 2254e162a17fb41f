/**
 * Stores delivery state in the background, one write at a time. Writes hang or fail while the manager has no monitor, and that is
 * exactly when alerts must still go out. Only the newest value of each key is kept.
 */
export class StateWriter {
  #mgr;
  /** @type {Map<string, object>} */
  #pending = new Map();
  /** @type {Promise<void> | undefined} */
  #writing;

  /** @param {import('mgrp').Mgr} mgr */
  constructor(mgr) {
    this.#mgr = mgr;
  }

  /** @param {string} key @param {object} value */
  save(key, value) {
    this.#pending.set(key, value);
    this.flush();
  }

  /** @param {string} key */
  async delete(key) {
    this.#pending.delete(key);
    await this.#writing;
    if (this.#mgr.store.has(key)) {
      await this.#mgr.store.delete(key);
    }
  }

  /** Writes what is pending. The promise resolves when that is done or a write has failed; it never rejects. */
  flush() {
    if (this.#pending.size > 0) {
      this.#writing ??= this.#writeAll();
    }
    return this.#writing;
  }

  async #writeAll() {
    while (this.#pending.size > 0) {
      const [[key, value]] = this.#pending;
      // It moves to the end, so that a key that keeps changing or failing does not starve the others.
      this.#pending.delete(key);
      this.#pending.set(key, value);
      try {
        await this.#mgr.store.setJson(key, value);
      } catch (error) {
        this.#mgr.log.warning('cannot store %s, will retry: %s', key, /** @type {Error} */ (error).message);
        break;
      }
      if (this.#pending.get(key) === value) {
        this.#pending.delete(key);
      }
    }
    this.#writing = undefined;
  }
}
