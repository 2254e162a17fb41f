/**
 * The proxy for a URL, by the conventions of curl; undefined for a direct connection.
 * @param {URL} url @param {Record<string, string | undefined>} env @returns {URL | undefined}
 */
export function proxyFor(url, env) {
  /** @param {string} name */
  const read = (name) => (env[name] || env[name.toUpperCase()] || '').trim();
  const variable = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  const text = read(variable);
  if (text === '' || read('no_proxy').toLowerCase().split(/[\s,]+/).some((entry) => isExcluded(url, entry))) {
    return undefined;
  }
  const proxy = parseUrl(text.includes('://') ? text : `http://${text}`);
  if (proxy?.protocol !== 'http:' && proxy?.protocol !== 'https:') {
    throw new Error(`${variable} in the manager's environment is not an http or https URL`); // Its value may contain a password.
  }
  return proxy;
}

/** @param {URL} url */
export const portOf = (url) => url.port || (url.protocol === 'https:' ? '443' : '80');

/** The host without the brackets of an IPv6 address. @param {URL} url */
export const hostOf = (url) => url.hostname.replace(/^\[|\]$/g, '');

/** @param {string} text */
function parseUrl(text) {
  try {
    return new URL(text);
  } catch {
    return undefined;
  }
}

/** @param {URL} url @param {string} entry one item of no_proxy */
function isExcluded(url, entry) {
  if (entry === '*') {
    return true;
  }
  const host = hostOf(url);
  if (entry.includes('/')) {
    return isInNetwork(host, entry);
  }
  const withPort = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry);
  if (withPort !== null && withPort[2] !== portOf(url)) {
    return false;
  }
  const name = (withPort?.[1] ?? entry).replace(/^\*?\.|^\[|\]$/g, '');
  return name !== '' && (host === name || (ipv4Of(host) === undefined && host.endsWith(`.${name}`)));
}

/** @param {string} host @param {string} network such as 10.0.0.0/8 */
function isInNetwork(host, network) {
  const [base, bits] = network.split('/');
  const [address, first] = [ipv4Of(host), ipv4Of(base)];
  if (address === undefined || first === undefined || !/^\d+$/.test(bits) || Number(bits) > 32) {
    return false;
  }
  const size = 2 ** (32 - Number(bits));
  return Math.floor(address / size) === Math.floor(first / size);
}

/** @param {string} text */
function ipv4Of(text) {
  return /^\d+(\.\d+){3}$/.test(text) ? text.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) : undefined;
}
