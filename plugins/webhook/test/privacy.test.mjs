import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, Receiver, row, start } from './support.mjs';

const plain = { kind: 'plain' };
const everythingShown = async (host, ...more) => JSON.stringify([await host.command('webhook ls'), await host.ls(), host.logs, more]);

for (const kind of ['alertmanager', 'plain', 'slack', 'teams', 'pagerduty']) {
  test(`webhook ls shows only the origin of a URL of kind ${kind}`, async (t) => {
    const receiver = await Receiver.start(t);
    const host = await start(t);
    await host.add('ops', `${receiver.origin.replace('//', '//TOKEN@')}/hooks/TOKEN?token=TOKEN`, { kind }, 'key');
    assert.equal((await host.ls())[0].url, receiver.origin);
    assert.doesNotMatch(await everythingShown(host), /TOKEN/);
  });
}

for (const [typed, posted] of [
  ['/', '/api/v2/alerts'], ['/api/v2', '/api/v2/alerts'], ['/api/v2/', '/api/v2/alerts'], ['/api/v2/alerts', '/api/v2/alerts'],
  ['/api/v2/alerts/', '/api/v2/alerts'], ['/am//?a=b', '/am/api/v2/alerts?a=b'], ['/am/api/v2/alerts/?a=b', '/am/api/v2/alerts?a=b'],
]) {
  test(`The Alertmanager path ${typed} is posted to as ${posted}`, async (t) => {
    const receiver = await Receiver.start(t);
    const host = await start(t);
    await host.add('am', receiver.origin + typed);
    await host.set('test', 'am');
    assert.equal(receiver.requests[0].url, posted);
  });
}

test('A webhook stored by version 0.2.0 keeps working, and its doubled path is corrected', async (t) => {
  const receiver = await Receiver.start(t);
  const url = `${receiver.origin}/api/v2/alerts/api/v2/alerts`;
  const store = {
    'target/am': `{"name":"am","url":"${url}","kind":"alertmanager","events":["health","clog"],"minLevel":"warning","secret":""}`,
    'state/am': '{"MON_DOWN":{"level":"warning","since":1795330000000}}',
  };
  await start(t, { store });
  const [[alert]] = await receiver.received(1);
  assert.deepEqual([receiver.requests[0].url, alert.labels.alertname], ['/api/v2/alerts', 'MON_DOWN']);
});

test('Custom headers are sent, survive a restart, and their values are never shown', async (t) => {
  const receiver = await Receiver.start(t);
  const before = await start(t);
  await before.add('ops', receiver.origin.replace('//', '//user:password@'), plain);
  const set = await before.set('headers', 'ops', '\uFEFF# comment\rAuthorization: Bearer swordfish\r\n\r\nX-Scope-OrgID:a:b\r\n');
  await before.stop();

  const host = await start(t, { store: before.store });
  await host.set('test', 'ops');
  const { headers } = receiver.requests[0];
  assert.deepEqual([headers.authorization, headers['x-scope-orgid']], ['Bearer swordfish', 'a:b']);
  assert.deepEqual((await host.ls())[0].headers, ['Authorization', 'X-Scope-OrgID']);
  assert.doesNotMatch(await everythingShown(host, set), /swordfish/);

  await host.set('headers', 'ops');
  await host.set('test', 'ops');
  assert.equal(receiver.requests[1].headers['x-scope-orgid'], undefined);
});

for (const [what, input, reason] of [
  ['headers', 'Bearer swordfish', /line 1 is not a header/],
  ['headers', 'A: b\nX: swordfish\u0007', /line 2 has an empty value or a character/],
  ['headers', 'Host: swordfish', /line 1: the header Host cannot be set/],
  ['headers', 'A: swordfish\na: swordfish', /line 2 repeats/],
  ['headers', `A: ${'swordfish'.repeat(1000)}`, /larger than 8192 bytes/],
  ['ca', 'swordfish', /no PEM certificate/],
  ['ca', '-----BEGIN CERTIFICATE-----\nswordfish\n-----END CERTIFICATE-----', /certificate 1 .* is damaged/],
  ['ca', '-----BEGIN PRIVATE KEY-----\nswordfish', /contains a private key/],
]) {
  test(`webhook ${what} refuses its input without repeating it: ${reason.source}`, async (t) => {
    const receiver = await Receiver.start(t);
    const host = await start(t);
    await host.add('ops', receiver.origin, plain);
    const stored = host.store['target/ops'];
    const { retval, stderr } = await host.set(what, 'ops', input);
    assert.match(stderr, reason);
    assert.doesNotMatch(stderr, /swordfish/);
    assert.deepEqual([retval < 0, host.store['target/ops']], [true, stored]);
  });
}

test('The response body is shown without control characters and without the secrets that it echoes', async (t) => {
  const receiver = await Receiver.start(t);
  const host = await start(t);
  await host.add('ops', `${receiver.origin}/hooks/pathtoken1?sig=query%2Ftoken2`, plain, 'signing-secret');
  await host.set('headers', 'ops', 'Authorization: Bearer headertoken3');
  const reply = 'bad\u001b[2J\r\nrequest\u009b \\/hooks\\/pathtoken1 query/token2 headertoken3 signing-secret';
  receiver.answers.push({ status: 400, reply }, { status: 400, reply });

  const { stderr } = await host.set('test', 'ops');
  await host.healthIs(DOWN);
  const { last_error: error } = await row(host, 'ops', ({ dropped }) => dropped === 1);

  for (const shown of [stderr, error.message]) {
    assert.match(shown, /400 Bad Request: bad\?\[2J request\? /);
    assert.doesNotMatch(shown, /token\d|signing|\p{Cc}/u);
  }
});

test('Only the start of an endless response body is read', async (t) => {
  const receiver = await Receiver.start(t);
  const host = await start(t);
  await host.add('ops', receiver.origin, plain);
  receiver.answers.push({ reply: 'ok '.repeat(100_000), endless: true });
  assert.match((await host.set('test', 'ops')).stdout, /200 OK after 0 ms: (ok ){100}\.\.\.\n$/);
});

for (const [name, encoding, mark] of [['UTF-8', 'utf8', ''], ['UTF-8 with a mark', 'utf8', '\uFEFF'], ['UTF-16', 'utf16le', '\uFEFF']]) {
  test(`A secret and a template are read from ${name}`, async (t) => {
    const host = await start(t);
    await host.add('ops', 'http://127.0.0.1:1/', plain, Buffer.from(`${mark}clé\r\n`, encoding));
    await host.set('template', 'ops', Buffer.from(`${mark}"café"\r\n`, encoding));

    const { secret, template } = JSON.parse(host.store['target/ops']);
    assert.deepEqual([secret, template], ['clé', '"café"']);
  });
}

test('A file in another encoding is refused, and nothing is stored', async (t) => {
  const host = await start(t);
  const utf16 = (text) => Buffer.from(text, 'utf16le');
  const files = [Buffer.from('clé', 'latin1'), utf16('\uFEFFkey').swap16(), utf16('\uFEFFkey').subarray(0, -1)];
  for (const file of files) {
    const { retval, stderr } = await host.add('ops', 'http://127.0.0.1:1/', plain, file);
    assert.equal(retval, -22);
    assert.match(stderr, /save it as UTF-8/);
  }
  assert.deepEqual(host.store, {});
});
