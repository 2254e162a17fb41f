import { TemplateError } from './templates.mjs';

const FIRST_DELAY_MS = 1000;
const MAX_DELAY_MS = 5 * 60_000;
const BATCH = 64;
const MAX_CHARACTERS = 8 << 20;

const lengthOf = ({ message = '', summary = '', detail = [] }) => detail.reduce((sum, line) => sum + line.length, message.length + summary.length);
const totalLength = (events) => events.reduce((sum, event) => sum + lengthOf(event), 0);

/**
 * The way to one receiver: a bounded queue of events, sent in order and in batches, and retried with growing pauses. What the
 * receiver refuses for good, what is too old, and what the queue has no room for is dropped and counted.
 */
export class Delivery {
  #clock;
  #send;
  #settings;
  #queue = [];
  #characters = 0;
  #wake = () => {};
  #failures = 0;
  #onSettled = () => {};

  sent = 0;
  dropped = 0;
  lastSuccess = null;
  /** `{at, message}` of the last failure, null when the last attempt worked. */
  lastError = null;
  /** The status and the start of the body of the last response. */
  lastResponse = null;

  /**
   * @param send posts a batch of events: returns `{status, message, body, retryAfter}`, or rejects.
   * @param settings a function: `{queueLength, retryForMs, isOneByOne}` as they are now.
   * @param delivered is called with the events that the receiver has taken.
   * @param expired is called with events that were dropped because they were too old or the queue was full.
   * @param refused is called with events that were dropped because a retry would not help.
   */
  constructor({ clock, send, settings, delivered = () => {}, expired = () => {}, refused = () => {} }) {
    this.#clock = clock;
    this.#send = send;
    this.#settings = settings;
    this.delivered = delivered;
    this.expired = expired;
    this.refused = refused;
  }

  get queued() {
    return this.#queue.length;
  }

  has(condition) {
    return this.#queue.some(condition);
  }

  /** Resolves when the queue is empty or the receiver is failing. For one caller at a time. */
  async settled() {
    if (this.#queue.length > 0 && this.#failures === 0) {
      await new Promise((resolve) => { this.#onSettled = resolve; });
    }
  }

  enqueue(events) {
    this.#queue.push(...events);
    this.#characters += totalLength(events);
    const lost = [];
    while (this.#queue.length > this.#settings().queueLength || this.#characters > MAX_CHARACTERS) {
      // A flood of log entries must not displace alerts.
      const oldestEntry = this.#queue.findIndex(({ type, change }) => type === 'clog' && change !== 'cleared');
      const [event] = this.#queue.splice(Math.max(0, oldestEntry), 1);
      this.#characters -= lengthOf(event);
      lost.push(event);
    }
    if (lost.length > 0) {
      this.expired(lost);
      this.dropped += lost.length;
    }
    this.#wake();
  }

  /** Sends what is queued, until the signal is aborted. */
  async run(signal) {
    signal.addEventListener('abort', () => this.#wake(), { once: true });
    while (!signal.aborted) {
      if (this.#queue.length === 0) {
        await new Promise((resolve) => { this.#wake = resolve; });
        continue;
      }
      const pause = await this.#attempt(signal);
      if (pause > 0 || this.#queue.length === 0) {
        this.#onSettled();
      }
      if (pause > 0 && !signal.aborted) {
        await this.#clock.sleep(pause, signal).catch(() => {});
      }
    }
  }

  /** @returns the pause before the next attempt, in ms. */
  async #attempt(signal) {
    this.#dropOld();
    const batch = this.#queue.slice(0, this.#settings().isOneByOne ? 1 : BATCH);
    if (batch.length === 0) {
      return 0;
    }
    let answer;
    try {
      answer = await this.#send(batch, signal);
    } catch (error) {
      if (error instanceof TemplateError) {
        return this.#drop(batch, `${error.message} (dropped)`);
      }
      return signal.aborted ? 0 : this.#failed(reasonOf(error), this.#backoff());
    }
    this.lastResponse = describeResponse(answer);
    if (answer.status >= 200 && answer.status < 300) {
      this.#remove(batch);
      this.#failures = 0;
      this.sent += batch.length;
      this.lastSuccess = this.#clock.now();
      this.lastError = null;
      this.delivered(batch);
      return 0;
    }
    const reason = this.lastResponse;
    if (!isRetried(answer.status)) {
      return this.#drop(batch, `${reason} (dropped, not retried)`);
    }
    return this.#failed(reason, Math.max(this.#backoff(), retryAfterMs(answer.retryAfter, this.#clock.now())));
  }

  #drop(batch, message) {
    this.#remove(batch);
    this.dropped += batch.length;
    this.#failed(message, 0);
    this.#failures = 0;
    this.refused(batch);
    return 0;
  }

  #failed(message, pause) {
    this.#failures++;
    this.lastError = { at: this.#clock.now(), message };
    return Math.min(pause, this.#settings().retryForMs);
  }

  // The queue may have lost its head to newer events meanwhile.
  #remove(batch) {
    const gone = new Set(batch);
    this.#queue = this.#queue.filter((event) => !gone.has(event));
    this.#characters = totalLength(this.#queue);
  }

  #dropOld() {
    const oldest = this.#clock.now() - this.#settings().retryForMs;
    const fresh = this.#queue.filter((event) => event.at >= oldest);
    this.dropped += this.#queue.length - fresh.length;
    this.expired(this.#queue.filter((event) => event.at < oldest));
    this.#queue = fresh;
    this.#characters = totalLength(fresh);
  }

  // Half of the pause is random, so that receivers are not met by everybody at once when they come back.
  #backoff() {
    const full = Math.min(MAX_DELAY_MS, FIRST_DELAY_MS * 2 ** Math.min(this.#failures, 20));
    return full / 2 + this.#clock.random() * full / 2;
  }
}

/** Of the refusals, 408 and 429 mean "later". Redirects are not followed, and do not heal by themselves. */
export const isRetried = (status) => status >= 500 || status === 408 || status === 429;

/** Seconds or a date, as HTTP has it. */
export function retryAfterMs(header, now) {
  if (header === undefined) {
    return 0;
  }
  if (/^\d+(\.\d+)?$/.test(header)) {
    return Number(header) * 1000;
  }
  // Date.parse accepts much that is not an HTTP date, and each engine something else.
  const ms = /^[A-Z][a-z]+, .+ GMT$/.test(header) ? Date.parse(header) - now : 0;
  return Number.isFinite(ms) && ms > 0 ? ms : 0;
}

export const describeResponse = ({ status, message = '', body }) => `${status} ${message}`.trim() + (body ? `: ${body}` : '');

/** What went wrong, for an operator: never with the URL, which may hold a password. */
export const reasonOf = (error) => (error.message || error.code || String(error));
