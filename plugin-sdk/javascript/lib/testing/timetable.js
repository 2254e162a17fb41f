'use strict';

const { Cron } = require('./cron.js');

/** @type {Record<string, number>} */
const UNITS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };
const PART = /(\d+(?:\.\d+)?)\s*(ms|[smhdw])\s*/g;

/** @typedef {import('../schedules.js').ScheduleDeclaration} ScheduleDeclaration */
/** @typedef {{type: string, value: string | number | null}} Option */
/** @typedef {{name: string, due: number, previous: number | null, trigger: 'timer' | 'manual', deadline_ms: number}} RunRequest */

/** The milliseconds of `'1h30m'`, or of a number of seconds. @param {string | number} duration */
function parseDuration(duration) {
  const text = String(duration).trim();
  if (/^\d+(\.\d+)?$/.test(text)) {
    return Number(text) * 1000;
  }
  if (text === '' || text.replace(PART, '') !== '') {
    throw new TypeError(`"${text}" is not a duration: use numbers with the units ${Object.keys(UNITS).join(', ')}, as in "1h30m"`);
  }
  return [...text.matchAll(PART)].reduce((sum, [, number, unit]) => sum + Number(number) * UNITS[unit], 0);
}

/** When one schedule is due, by the manager's rules. All times are milliseconds since 1970. */
class Timetable {
  #declaration;
  /** @type {Cron | undefined} */
  #cron;
  /** @type {() => number} */
  #interval;
  #lastDue;
  /** @type {number | undefined} */
  #nextByCron;
  /** @type {number | null} */
  #previous = null;

  /**
   * @param {ScheduleDeclaration} declaration
   * @param {number} start
   * @param {(name: string) => Option | undefined} findOption
   */
  constructor(declaration, start, findOption) {
    this.name = declaration.name;
    this.#declaration = declaration;
    this.#lastDue = start;
    try {
      this.#cron = declaration.cron === undefined ? undefined : new Cron(declaration.cron, declaration.timezone);
      this.#interval = this.#cron ? () => 0 : intervalOf(declaration, findOption);
    } catch (error) {
      throw new TypeError(`schedule "${this.name}": ${/** @type {Error} */ (error).message}`, { cause: error });
    }
  }

  /** The next timer run, or Infinity. It is before `now` only after the interval was shortened. @param {number} now */
  nextDue(now) {
    if (this.#cron !== undefined) {
      return this.#nextByCron ??= this.#cron.next(this.#lastDue);
    }
    const interval = this.#interval();
    if (interval <= 0) {
      return Infinity;
    }
    const missed = Math.floor((now - this.#lastDue) / interval); // They merge into one run.
    return this.#lastDue + Math.max(1, missed) * interval;
  }

  /** Records a run, and returns the request for it. @param {number} due @param {'timer' | 'manual'} trigger @returns {RunRequest} */
  begin(due, trigger) {
    const previous = this.#previous === null ? null : this.#previous / 1000;
    this.#previous = due;
    if (trigger === 'timer') {
      this.#lastDue = due;
      this.#nextByCron = undefined;
    }
    return { name: this.name, due: due / 1000, previous, trigger, deadline_ms: (this.#declaration.timeout_s ?? 3600) * 1000 };
  }
}

/**
 * @param {ScheduleDeclaration} declaration
 * @param {(name: string) => Option | undefined} findOption
 * @returns {() => number} The current interval; 0 if the schedule is disabled.
 */
function intervalOf({ every, every_option: option, timezone }, findOption) {
  if (timezone !== undefined) {
    throw new TypeError('only a cron schedule can have a timezone');
  }
  if (every !== undefined) {
    const interval = parseDuration(every);
    if (interval < 1000) {
      throw new TypeError(`the interval "${every}" is shorter than one second`);
    }
    return () => interval;
  }
  if (option === undefined || findOption(option) === undefined) {
    throw new TypeError(`the module declares no option "${option}"`);
  }
  return () => {
    const { type, value } = /** @type {Option} */ (findOption(option));
    const interval = typeof value === 'number' ? value * (type === 'millisecs' ? 1 : 1000) : parseDuration(value || 0);
    return interval <= 0 ? 0 : Math.max(1000, interval);
  };
}

module.exports = { Timetable, parseDuration };
