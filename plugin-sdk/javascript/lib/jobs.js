'use strict';

const { CommandError, HostError } = require('./errors.js');

const FIELDS = ['desc', 'step', 'cleanup'];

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
    declared.set(name, { step, cleanup, declaration: { name, desc: job.desc ?? '' } });
  }
  return declared;
}

/**
 * Handles a `job` request. The manager validates the result.
 * @param {{step: Function, cleanup?: Function}} declared
 * @param {{job: Record<string, any>, cleanup: boolean}} params
 * @param {unknown} mgr
 * @param {AbortSignal} signal
 */
async function callJob(declared, params, mgr, signal) {
  const handler = params.cleanup ? declared.cleanup : declared.step;
  const result = await handler?.(mgr, jobOf(params.job), signal);
  return result instanceof JobStep ? result : {};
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
  });
}

module.exports = { JobStep, callJob, declareJobs, jobCalls };
