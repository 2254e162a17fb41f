'use strict';

const TIMINGS = ['every', 'everyOption', 'cron'];
const FIELDS = [...TIMINGS, 'timezone', 'timeoutSeconds', 'desc', 'handler'];

/**
 * @typedef {object} ScheduleDeclaration
 * @property {string} name
 * @property {string} desc
 * @property {string} [every]
 * @property {string} [every_option]
 * @property {string} [cron]
 * @property {string} [timezone]
 * @property {number} [timeout_s]
 */

/**
 * Checks the form of a module's schedule table. The manager checks intervals, cron expressions and time zones.
 * @param {Record<string, any> | undefined} schedules
 * @param {(schedule: unknown, what: string) => Function} handlerOf
 * @returns {Map<string, {handler: Function, declaration: ScheduleDeclaration}>} The schedules by name.
 */
function declareSchedules(schedules, handlerOf) {
  const declared = new Map();
  for (const [name, schedule] of Object.entries(schedules ?? {})) {
    const what = `schedule "${name}"`;
    const timings = TIMINGS.filter((field) => schedule?.[field] !== undefined);
    if (timings.length !== 1 || typeof schedule[timings[0]] !== 'string') {
      throw new TypeError(`${what} needs exactly one of every: '5m', everyOption: 'interval' and cron: '0 2 * * SAT'`);
    }
    const unknown = Object.keys(schedule).find((field) => !FIELDS.includes(field));
    if (unknown !== undefined) {
      throw new TypeError(`${what} has no property "${unknown}": valid properties are ${FIELDS.join(', ')}`);
    }
    const { desc = '', every, everyOption, cron, timezone, timeoutSeconds } = schedule;
    const declaration = { name, desc, every, every_option: everyOption, cron, timezone, timeout_s: timeoutSeconds };
    declared.set(name, { handler: handlerOf(schedule, what), declaration });
  }
  return declared;
}

/**
 * What a handler learns about its run.
 * @param {{name: string, due: number, previous?: number | null, trigger: string, deadline_ms?: number}} sent
 * @param {AbortSignal} signal
 */
function runOf({ name, due, previous = null, trigger, deadline_ms: deadlineMs }, signal) {
  const dateOf = (/** @type {number} */ seconds) => new Date(Math.round(seconds * 1000));
  return { name, due: dateOf(due), previous: previous === null ? null : dateOf(previous), trigger, deadlineMs, signal };
}

module.exports = { declareSchedules, runOf };
