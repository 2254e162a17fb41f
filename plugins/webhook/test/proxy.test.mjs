// CONNECT tunnels and custom CAs are tested on both engines by WebhookTransportTests.cs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Receiver, start } from './support.mjs';

test('A post goes through http_proxy with the credentials of the proxy and of the receiver', async (t) => {
  const [receiver, proxy] = [await Receiver.start(t), await Receiver.start(t)];
  const host = await start(t, { env: { http_proxy: proxy.origin.replace('//', '//me:p%40ss@') } });
  await host.add('ops', `${receiver.origin.replace('//', '//you:word@')}/hook?a=b`, { kind: 'plain' });
  await host.set('test', 'ops');
  assert.deepEqual([receiver.requests.length, proxy.requests.length], [0, 1]);
  const { url, headers } = proxy.requests[0];
  assert.deepEqual(
    [url, `http://${headers.host}`, headers['proxy-authorization'], headers.authorization],
    [`${receiver.origin}/hook?a=b`, receiver.origin, `Basic ${btoa('me:p@ss')}`, `Basic ${btoa('you:word')}`]);
});

// This only chooses a proxy; nothing connects to these names.
test('The proxy is chosen by the scheme of the URL and by no_proxy', async () => {
  const { proxyFor } = await import('../lib/proxy.mjs');
  const chosen = (url, env) => proxyFor(new URL(url), env)?.origin;
  assert.equal(chosen('https://a.example', { http_proxy: 'http://p.example' }), undefined);
  assert.equal(chosen('https://a.example', { HTTPS_PROXY: 'p.example:3128' }), 'http://p.example:3128');
  assert.equal(chosen('http://a.example', { http_proxy: 'https://p.example', HTTP_PROXY: 'q.example' }), 'https://p.example');
  assert.throws(() => chosen('http://a.example', { http_proxy: 'socks5://me:secret@p.example' }), /^Error: (?!.*secret)http_proxy/);
  for (const [url, list, isDirect] of [
    ['https://a.example', '*', true], ['https://a.example', 'x, A.example', true], ['https://b.a.example', '.a.example', true],
    ['https://b.a.example', 'a.example', true], ['https://b.a.example', '*.a.example', true], ['https://ba.example', 'a.example', false],
    ['https://a.example', 'a.example:443', true], ['https://a.example:9093', 'a.example:443', false], ['https://a.example', ',', false],
    ['https://192.0.2.7', '192.0.2.7', true], ['https://192.0.2.7', '2.7', false], ['https://192.0.2.7', '192.0.2.0/24', true],
    ['https://192.0.2.7', '192.0.2.8/29', false], ['https://[::1]:9093', '::1', true], ['https://[::1]:9093', '[::1]:9093', true],
  ]) {
    assert.equal(chosen(url, { https_proxy: 'p.example', no_proxy: list }) === undefined, isDirect, `${url} with no_proxy=${list}`);
  }
});
