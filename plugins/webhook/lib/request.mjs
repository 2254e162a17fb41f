import http from 'node:http';
import https from 'node:https';
import { hostOf, portOf } from './proxy.mjs';

/** @typedef {{headers: Record<string, string>, ca?: string, signal: AbortSignal}} RequestSettings */

const IS_JINT = process.versions.node === undefined;

/** @param {URL} url */
const clientFor = (url) => (url.protocol === 'https:' ? https : http);

/**
 * Opens a POST request, directly or through a proxy.
 * @template T @param {URL} url @param {URL | undefined} proxy @param {RequestSettings} settings
 * @param {(request: http.ClientRequest) => Promise<T>} send is called at once, so that it misses no event of the request.
 */
export async function withRequest(url, proxy, settings, send) {
  const options = { ...settings, method: 'POST' };
  if (proxy === undefined) {
    return send(clientFor(url).request(url, options));
  }
  if (IS_JINT) {
    // Jint has no TLS sockets to build a tunnel with. Its HTTP client has an option instead.
    const proxied = { ...options, proxy: proxy.href };
    return send(clientFor(url).request(url, proxied));
  }
  if (url.protocol === 'https:') {
    const tunnel = await openTunnel(url, proxy, settings);

    // On a connected socket, the TLS handshake starts at once. If the receiver's reply arrives before the request takes the socket,
    // Node.js 26 mistakes it for unsolicited data and hangs up. It does not look into a stream.
    const { Duplex } = process.getBuiltinModule('node:stream');

    // @ts-expect-error: Node.js documents a pair of its own streams here, but its type declarations have only web streams.
    const socket = Duplex.from({ readable: tunnel, writable: tunnel });
    const tunneled = { ...options, agent: false, socket };
    return send(https.request(url, tunneled));
  }
  return send(requestToProxy(proxy, {
    ...options,
    path: url.origin + url.pathname + url.search,
    headers: { ...credentials('authorization', url), ...settings.headers, host: url.host },
  }));
}

/** @param {URL} url @param {URL} proxy @param {RequestSettings} settings @returns {Promise<import('node:net').Socket>} */
function openTunnel(url, proxy, { ca, signal }) {
  const authority = `${url.hostname}:${portOf(url)}`;
  return new Promise((resolve, reject) => {
    const request = requestToProxy(proxy, { method: 'CONNECT', path: authority, headers: { host: authority }, ca, signal });
    request.on('error', reject).on('connect', ({ statusCode = 0 }, socket) => {
      if (statusCode >= 200 && statusCode < 300) {
        signal.addEventListener('abort', () => socket.destroy(), { once: true });
        resolve(socket.on('error', () => { /* The request that uses the tunnel reports it. */ }));
      } else {
        socket.destroy();
        reject(new Error(`CONNECT was refused with status ${statusCode}`));
      }
    });
    request.end();
  });
}

/** @param {URL} proxy @param {RequestSettings & {method: string, path: string}} options */
function requestToProxy(proxy, options) {
  const host = hostOf(proxy);
  return clientFor(proxy).request({
    ...options,
    host,
    port: portOf(proxy),
    // Node would check the proxy's certificate against the Host header, which names the receiver.
    servername: /^[\d.]+$|:/.test(host) ? '' : host,
    headers: { ...options.headers, ...credentials('proxy-authorization', proxy) },
    agent: false,
  });
}

/** The header for the user and password in a URL, if it has any. @param {string} header @param {URL} url */
function credentials(header, { username, password }) {
  if (username === '' && password === '') {
    return {};
  }
  return { [header]: `Basic ${Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64')}` };
}
