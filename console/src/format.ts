const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
const SHORT = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

export const count = (value = 0): string => SHORT.format(value);

export const percent = (share: number): string => `${count(100 * (share || 0))} %`;

export function bytes(value = 0): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(value))) / 10));
  return `${count(value / 1024 ** power)} ${UNITS[power]}`;
}

/** Each word as a shell takes it for one. */
export function shellLine(words: string[]): string {
  return words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
}
