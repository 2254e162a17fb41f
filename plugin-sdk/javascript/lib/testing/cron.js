'use strict';

// Cron expressions for the test host. The manager uses Cronos; protocol/cron-cases.json keeps the two in agreement.
// A "wall" time is a local date and time, held as the milliseconds that it would be in UTC.

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const HORIZON = 50 * 366 * DAY; // February 29 falls on a given day of the week at least every 40 years.
const MONTHS = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
const WEEKDAYS = 'SUN MON TUE WED THU FRI SAT'.split(' ');

/** @typedef {{name: string, min: number, max: number, words?: string[]}} Field */

/** @type {Field[]} */
const FIELDS = [
  { name: 'minute', min: 0, max: 59 },
  { name: 'hour', min: 0, max: 23 },
  { name: 'day of the month', min: 1, max: 31 },
  { name: 'month', min: 1, max: 12, words: MONTHS },
  { name: 'day of the week', min: 0, max: 7, words: WEEKDAYS },
];

class Cron {
  /** @type {Set<number>[]} */
  #allowed;
  #matchesEitherDay;
  #repeatsInAutumn;
  #zone;

  /** @param {string} expression @param {string} timezone */
  constructor(expression, timezone = 'UTC') {
    const fields = expression.trim().toUpperCase().split(/\s+/);
    if (fields.length !== FIELDS.length) {
      throw new TypeError(`"${expression}" must have five fields: ${FIELDS.map((field) => field.name).join(', ')}`);
    }
    this.#allowed = fields.map((text, index) => new Set(text.split(',').flatMap((part) => valuesOf(part, FIELDS[index]))));
    this.#matchesEitherDay = !/^[*?]/.test(fields[2]) && !/^[*?]/.test(fields[4]);
    this.#repeatsInAutumn = /[*/-]/.test(fields[0] + fields[1]);
    this.#zone = new Intl.DateTimeFormat('en-US', { timeZone: timezone, timeZoneName: 'longOffset' });
    const known = this.#zone.resolvedOptions().timeZone;
    if (!/^[A-Z]/.test(timezone) || (known !== timezone && known.toLowerCase() === timezone.toLowerCase())) {
      throw new TypeError(`the time zone "${timezone}" is unknown; use a name such as Europe/Berlin`);
    }
    if (this.#nextWall(0) === Infinity) {
      throw new TypeError(`"${expression}" is never due`);
    }
  }

  /** The first matching time after `after`, or Infinity. Both are milliseconds since 1970. @param {number} after */
  next(after) {
    // Around a change of the offset, the order of wall times is not the order of their instants.
    const offsets = [this.#offsetAt(after - DAY), this.#offsetAt(after + DAY)];
    let wall = after + Math.min(...offsets);
    let best = Infinity;
    while (wall - Math.max(...offsets) < best) {
      wall = this.#nextWall(wall);
      if (wall === Infinity) {
        break;
      }
      best = Math.min(best, ...this.#instantsOf(wall).filter((instant) => instant > after));
    }
    return best;
  }

  /** @param {number} after */
  #nextWall(after) {
    const [minutes, hours] = this.#allowed;
    let wall = startOfNext(after, MINUTE);
    while (wall < after + HORIZON) {
      const date = new Date(wall);
      if (!this.#matchesDay(date)) {
        wall = startOfNext(wall, DAY);
      } else if (!hours.has(date.getUTCHours())) {
        wall = startOfNext(wall, HOUR);
      } else if (!minutes.has(date.getUTCMinutes())) {
        wall += MINUTE;
      } else {
        return wall;
      }
    }
    return Infinity;
  }

  /** @param {Date} date */
  #matchesDay(date) {
    const [, , days, months, weekdays] = this.#allowed;
    const byDay = days.has(date.getUTCDate());
    const byWeekday = weekdays.has(date.getUTCDay()) || weekdays.has(date.getUTCDay() + 7);
    return months.has(date.getUTCMonth() + 1) && (this.#matchesEitherDay ? byDay || byWeekday : byDay && byWeekday);
  }

  /** When a run at this wall time is due. @param {number} wall @returns {number[]} */
  #instantsOf(wall) {
    const before = this.#offsetAt(wall - DAY);
    const later = this.#offsetAt(wall + DAY);
    if (before === later) {
      return [wall - before];
    }
    const instants = [before, later].filter((offset) => this.#offsetAt(wall - offset) === offset).map((offset) => wall - offset);
    if (instants.length > 0) {
      return this.#repeatsInAutumn ? instants : instants.slice(0, 1);
    }
    // The clocks skip this time, so the run is due at the moment of the change.
    let change = wall - later;
    while (this.#offsetAt(change) !== later) {
      change += MINUTE;
    }
    return [change];
  }

  /** @param {number} instant */
  #offsetAt(instant) {
    const offset = /** @type {RegExpExecArray} */ (/GMT(?:([+-])(\d+):(\d+))?/.exec(this.#zone.format(instant)));
    const [, sign = '+', hours = '0', minutes = '0'] = offset;
    return (sign === '+' ? 1 : -1) * (Number(hours) * HOUR + Number(minutes) * MINUTE);
  }
}

/** @param {number} time @param {number} unit */
function startOfNext(time, unit) {
  return (Math.floor(time / unit) + 1) * unit;
}

/** The values of `*`, `5`, `1-5` or `FRI-MON`, each with an optional step. @param {string} part @param {Field} field */
function valuesOf(part, field) {
  const match = /^(?:[*?]|(\w+)(?:-(\w+))?)(?:\/([1-9]\d*))?$/.exec(part);
  const [, from, to, step] = match ?? [];
  const first = from === undefined ? field.min : numberOf(from, field);
  const isOpenEnded = from === undefined || (to === undefined && step !== undefined);
  const last = isOpenEnded ? field.max : numberOf(to ?? from, field);
  if (match === null || Number(step) > field.max || [first, last].some((value) => !(value >= field.min && value <= field.max))) {
    throw new TypeError(`"${part}" is not a valid ${field.name}: the test host supports ${field.min} to ${field.max}, *, ranges and steps`);
  }
  const lastBeforeWrap = field.words === WEEKDAYS ? 6 : field.max; // Sunday must not count twice.
  const values = first <= last ? range(first, last) : [...range(first, lastBeforeWrap), ...range(field.min, last)];
  return values.filter((_, index) => index % Number(step ?? 1) === 0);
}

/** @param {string} word @param {Field} field */
function numberOf(word, { min, words = [] }) {
  return /^\d\d?$/.test(word) ? Number(word) : words.includes(word) ? words.indexOf(word) + min : NaN;
}

/** @param {number} first @param {number} last */
function range(first, last) {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);
}

module.exports = { Cron };
