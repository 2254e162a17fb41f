'use strict';

const { CommandError, HostError } = require('./errors.js');

const FIELDS = ['desc', 'step', 'cleanup', 'concurrency'];

/** @typedef {{state?: unknown, progress?: number, message?: string, afterSeconds?: number}} StepOptions */

/**
 * @param {object} given
 * @param {string[]} valid
 * @param {string} what
 */
function refuseUnknown(given, valid, what) {
  const unknown = Object.keys(given).find((field) => !valid.includes(field));
  if (unknown !== undefined) {
    throw new TypeError(`${what} has no property "${unknown}": valid properties are ${valid.join(', ')}`);
  }
}

/** What the step of a job returns. Its fields are those of the protocol. */
class JobStep {
  /** @param {string} result @param {StepOptions} options */
  constructor(result, options) {
    refuseUnknown(options, ['state', 'progress', 'message', 'afterSeconds'], `JobStep.${result}`);
    this.result = result;
    this.message = options.message;
    this.state = options.state;
    this.progress = options.progress;
    this.after_s = options.afterSeconds;
  }

  /** @param {StepOptions} options */
  static next(options = {}) {
    return new JobStep('next', options);
  }

  /** @param {string} message @param {StepOptions} options */
  static blocked(message, options = {}) {
    return new JobStep('blocked', { ...options, message });
  }

  /** @param {string} message @param {StepOptions} options */
  static done(message = '', options = {}) {
    return new JobStep('done', { ...options, message });
  }

  /** @param {string} reason @param {StepOptions} options */
  static failed(reason, options = {}) {
    return new JobStep('failed', { ...options, message: reason === undefined ? undefined : String(reason) });
  }
}

/** @param {Record<string, any>} sent */
function jobOf(sent) {
  const { name, key, title, status, finished, state, progress, message, error } = sent;
  const { remaining_s: remainingSeconds, waiting_for: waitingFor } = sent;
  return { name, key, title, status, finished, state, progress, message, error, remainingSeconds, waitingFor };
}

/**
 * Checks the form of a module's job table.
 * @param {Record<string, any> | undefined} jobs
 * @param {(handler: unknown, what: string) => Function} handlerOf
 */
function declareJobs(jobs, handlerOf) {
  const declared = new Map();
  for (const [name, job] of Object.entries(jobs ?? {})) {
    const what = `job "${name}"`;
    refuseUnknown(job ?? {}, FIELDS, what);
    const step = handlerOf(job?.step, `the step of ${what}`);
    const cleanup = job.cleanup === undefined ? undefined : handlerOf(job.cleanup, `the clean-up of ${what}`);
    declared.set(name, { step, cleanup, declaration: { name, desc: job.desc ?? '', concurrency: job.concurrency } });
  }
  return declared;
}

/** The steps and clean-ups that are running. */
class JobSteps {
  #notify;
  /** @type {Map<number, AbortController>} */
  #cancellations = new Map();

  /** @param {(method: string, params: object) => void} notify */
  constructor(notify) {
    this.#notify = notify;
  }

  /**
   * Handles a `job` request. The manager validates the result.
   * @param {{step: Function, cleanup?: Function}} declared
   * @param {{job: Record<string, any>, cleanup: boolean, step_id: number}} params
   * @param {unknown} mgr
   * @param {AbortSignal} signal
   */
  async call(declared, params, mgr, signal) {
    const { step_id: id } = params;
    const cancellation = new AbortController();
    /** @param {number} [progress] @param {string} [message] */
    const reportProgress = (progress, message) => this.#notify('job_progress', { step_id: id, progress, message });
    // These are not enumerable, so that a copy of the job is plain data.
    const job = Object.defineProperties(jobOf(params.job), {
      cancelSignal: { value: cancellation.signal }, reportProgress: { value: reportProgress },
    });
    const handler = params.cleanup ? declared.cleanup : declared.step;
    this.#cancellations.set(id, cancellation);
    try {
      const result = await handler?.(mgr, job, signal);
      return result instanceof JobStep ? result : {};
    } finally {
      this.#cancellations.delete(id);
    }
  }

  /** Handles `job_cancelled`. @param {{step_id: number}} params */
  cancel(params) {
    this.#cancellations.get(params.step_id)?.abort();
  }
}

/**
 * Creates `mgr.jobs`.
 * @param {(method: string, params: object) => Promise<any>} call
 */
function jobCalls(call) {
  return Object.freeze({
    /** @param {string} name @param {object} options */
    async start(name, options = {}) {
      refuseUnknown(options, ['key', 'title', 'state'], 'jobs.start');
      try {
        await call('start_job', { name, ...options });
      } catch (error) {
        // The operator who starts a job twice needs the reason and no stack trace.
        throw error instanceof HostError ? new CommandError(error.errno, error.message) : error;
      }
    },
    list: async () => (await call('list_jobs', {})).jobs.map(jobOf),
    /** @param {string} name @param {string} [key] */
    get: async (name, key) => (await call('list_jobs', { name, key })).jobs.map(jobOf)[0] ?? null,
  });
}

module.exports = { JobStep, JobSteps, declareJobs, jobCalls };
