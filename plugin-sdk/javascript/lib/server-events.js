'use strict';

const MEMBERS = ['data', 'id', 'event', 'retry'];

/** A response with server-sent events. */
class EventStream {
  /** @param {any} events An iterable or an async iterable. */
  constructor(events) {
    if (typeof events !== 'object' || (events?.[Symbol.asyncIterator] ?? events?.[Symbol.iterator]) === undefined) {
      throw new TypeError('an EventStream needs an iterable of events; for a generator function, pass the result of calling it');
    }
    this.events = events;
  }
}

/** @param {any} item A string or an event. @returns {string} */
function encodeEvent(item) {
  const event = typeof item === 'string' ? { data: item } : item;
  const isEvent = typeof event === 'object' && event !== null && [Object.prototype, null].includes(Object.getPrototypeOf(event));
  if (!isEvent || Object.keys(event).some((name) => !MEMBERS.includes(name))) {
    throw new TypeError('an item of an EventStream must be a string, or a plain object with only "data", "id", "event" and "retry"; '
      + 'to send JSON, yield { data: value }');
  }
  const { data, id, event: name, retry } = event;
  if (retry !== undefined && retry !== null && !(Number.isSafeInteger(retry) && retry >= 0)) {
    throw new TypeError(`the retry of an event must be a whole number of milliseconds, not ${String(retry)}`);
  }
  return `${field('id', id)}${field('event', name)}${field('retry', retry)}${data === undefined ? '' : dataLines(data)}\n`;
}

/** @param {string} name @param {unknown} value */
function field(name, value) {
  if (value === undefined || value === null) {
    return '';
  }
  const text = String(value);
  if (/[\r\n\0]/.test(text)) {
    throw new TypeError(`the ${name} of an event must not contain a line break or NUL: ${JSON.stringify(text.slice(0, 60))}`);
  }
  return `${name}: ${text}\n`;
}

/** @param {unknown} data */
function dataLines(data) {
  const text = typeof data === 'string' ? data : JSON.stringify(data);
  if (text === undefined) {
    throw new TypeError(`the data of an event must be a string or a JSON value, not a ${typeof data}`);
  }
  return `data: ${text.replace(/\r\n|\r|\n/g, '\ndata: ')}\n`;
}

module.exports = { EventStream, encodeEvent };
