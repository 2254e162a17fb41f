import { createHmac } from 'node:crypto';
import { proxyFor } from './proxy.mjs';
import { displayText } from './redact.mjs';
import { withRequest } from './request.mjs';

const MAX_BODY_BYTES = 4096;
const BODY_TIMEOUT_MS = 2000;

/**
 * Posts a JSON body and returns `{status, message, body, retryAfter}`; rejects when there is no response. All returned texts are safe to
 * show. Redirects are not followed: the signature and the headers are meant for the URL that the operator gave.
 */
export async function post(target, body, { timeoutMs, signal, env = process.env }) {
  const url = new URL(target.url);
  const proxy = proxyFor(url, env);
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(new Error(`no response within ${timeoutMs / 1000} s`)), timeoutMs);
  const stop = () => abort.abort(new Error('the webhook is stopping'));
  signal?.addEventListener('abort', stop, { once: true });
  try {
    const settings = { headers: headersFor(target, body), ca: target.ca, signal: abort.signal };
    const { response, text } = await withRequest(url, proxy, settings, (request) => exchange(request, body));
    return {
      status: response.statusCode,
      message: displayText(response.statusMessage ?? '', target),
      body: displayText(text, target),
      retryAfter: response.headers['retry-after'],
    };
  } catch (error) {
    const cause = abort.signal.aborted ? abort.signal.reason : error;
    const reason = displayText(cause.message || cause.code || String(cause), target);
    throw new Error(proxy === undefined ? reason : `${reason} (through the proxy ${proxy.origin})`, { cause: error });
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', stop);
  }
}

function headersFor({ secret, headers: custom = {} }, body) {
  const headers = { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(body)), 'user-agent': 'mgrp-webhook' };
  if (secret !== '') {
    headers['x-signature-256'] = `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`;
  }
  for (const [name, value] of Object.entries(custom)) {
    headers[name.toLowerCase()] = value;
  }
  return headers;
}

/** Sends the body, and reads the start of the response. Once there is a status, a slow, broken or endless body is not an error. */
function exchange(request, body) {
  return new Promise((resolve, reject) => {
    let onError = reject;
    request.on('error', (error) => onError(error));
    request.on('response', (response) => {
      let received = Buffer.alloc(0);
      const finish = (isWhole) => {
        clearTimeout(timer);
        const text = received.toString('utf8', 0, MAX_BODY_BYTES);
        // A cut in the middle of a secret would leave a part that is no longer recognized.
        resolve({ response, text: isWhole ? text : text.replace(/[a-z\d]{1,128}$/i, '') });
        response.destroy();
      };
      const timer = setTimeout(() => finish(false), BODY_TIMEOUT_MS);
      onError = () => finish(false);
      response.on('error', onError).on('end', () => finish(true)).on('data', (chunk) => {
        received = Buffer.concat([received, chunk]);
        if (received.length > MAX_BODY_BYTES) {
          finish(false);
        }
      });
    });
    request.end(body);
  });
}
