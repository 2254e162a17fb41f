/** @typedef {{url: string, secret: string, headers?: Record<string, string>}} Secrets */

const MAX_LENGTH = 300;
const SHORTEST_SECRET = 4;

/**
 * Makes text from a receiver safe to show: one short line, without control characters and without the webhook's secrets. Error pages
 * often repeat the request's path or headers, and `webhook ls` needs only read access.
 * @param {string} text @param {Secrets} target
 */
export function displayText(text, target) {
  let shown = text;
  for (const secret of secretsOf(target)) {
    shown = shown.replaceAll(secret, '***');
  }
  const line = [...shown.replace(/\s+/g, ' ').trim()];
  const start = line.slice(0, MAX_LENGTH).map((character) => (isControl(character) ? '?' : character)).join('');
  return line.length > MAX_LENGTH ? `${start}...` : start;
}

/** @param {string} character */
const isControl = (character) => character < ' ' || (character >= '\u007f' && character <= '\u009f');

/** Longest first, so that no secret is cut up by one of its own parts. @param {Secrets} target */
function secretsOf({ url: text, secret, headers = {} }) {
  const url = new URL(text);
  const login = decoded(`${url.username}:${url.password}`);
  const values = [...url.searchParams].map(([, value]) => value);
  const whole = [secret, url.username, url.password, url.pathname, url.search, ...values, ...Object.values(headers)]
    .flatMap((value) => [value, decoded(value)])
    .concat(login === ':' ? [] : [Buffer.from(login).toString('base64')]);

  // Long runs of letters and digits stay the same when a receiver escapes the value for JSON, HTML or a URL.
  const parts = whole.flatMap((value) => value.match(/[a-z\d]{8,}/gi) ?? []);
  return [...new Set([...whole, ...parts])].filter((value) => value.length >= SHORTEST_SECRET).sort((a, b) => b.length - a.length);
}

/** @param {string} text */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
