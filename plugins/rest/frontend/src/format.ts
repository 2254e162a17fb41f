const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
const SHORT = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });
const PRECISE = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
// Swedish dates are year, month and day, so that no reader has to guess the order or the century.
const TIME = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'medium' });

export const YEAR_SECONDS = 365 * 86400;
const TIME_UNITS: [seconds: number, name: string][] = [[YEAR_SECONDS, 'y'], [86400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']];

export type Format = (value: number) => string;

export const count = (value = 0): string => SHORT.format(value);

/** Unlike count, it keeps the digits of a small fraction. */
export const number = (value: number): string => (Math.abs(value) < 100 ? PRECISE : SHORT).format(value);

export const fixed = (value: number, decimals: number): string => (
  value.toLocaleString('en', { minimumFractionDigits: decimals, maximumFractionDigits: decimals }));

export const percent = (share: number): string => `${count(100 * (share || 0))} %`;

export function bytes(value = 0): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(value))) / 10));
  return `${count(value / 1024 ** power)} ${UNITS[power]}`;
}

export function duration(seconds: number): string {
  const [size, name] = TIME_UNITS.find(([least]) => Math.abs(seconds) >= least) ?? (seconds === 0 ? [1, 's'] : [0.001, 'ms']);
  return `${number(seconds / size)} ${name}`;
}

/** Removes the escape sequences with which Ceph's modules color their output for a terminal. */
// eslint-disable-next-line no-control-regex
export const withoutColors = (text: string): string => text.replace(/\x1b\[[\d;]*m/g, '');

/** A time as RFC 3339 text or in milliseconds since 1970, in the browser's zone. */
export function dateTime(time: string | number): string {
  const date = new Date(time);
  return Number.isNaN(date.getTime()) ? String(time) : TIME.format(date);
}
