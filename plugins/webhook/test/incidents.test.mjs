import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, entry, Receiver, row, start } from './support.mjs';

const LOST = { MGR_MONITORS_UNREACHABLE: { severity: 'HEALTH_ERR', message: 'mgr.x cannot reach any monitor' } };
const plain = { kind: 'plain' };
const changesOf = (bodies) => bodies.flatMap((body) => body.events ?? [body.event]).map(({ change, code }) => `${change} ${code}`);
const pagesOf = (bodies) => bodies.map(({ event, incident }) => [event.change === 'cleared' ? 'resolve' : 'trigger', incident]);

async function startWith(t, settings, startOptions = {}) {
  const receiver = await Receiver.start(t);
  const host = await start(t, startOptions);
  await host.add('ops', receiver.origin, settings, 'integration-key');
  return { receiver, host };
}

/** Moves the clock to the module's next periodic run. */
async function tick(host, ms = 60_000) {
  await host.clock.pausing(60_000);
  host.clock.advance(ms);
}

/** Makes store writes hang, as they do while the manager has no monitor. Returns a function that lets them finish or fail. */
function blockWrites(host) {
  const { store } = host.mgr;
  const waiting = [];
  store.setJson = (key, value) => new Promise((resolve, reject) => waiting.push({ key, value, resolve, reject }));
  return (error) => {
    delete store.setJson;
    waiting.forEach(({ key, value, resolve, reject }) => (error ? reject(error) : resolve(store.setJson(key, value))));
  };
}

for (const kind of ['alertmanager', 'plain', 'slack', 'teams', 'pagerduty']) {
  test(`A health check is not sent again as a log entry to kind ${kind}`, async (t) => {
    const { receiver, host } = await startWith(t, { kind, events: 'health,clog' });
    for (const message of [
      'Health check failed: 1 osds down (OSD_DOWN)', 'Health check update: 2 osds down (OSD_DOWN)', 'overall HEALTH_WARN 1 osds down',
      'Health detail: HEALTH_WARN 1 osds down', '[WRN] OSD_DOWN: 1 osds down', '(MUTED, STICKY) [ERR] OSD_FULL: 1 full osd(s)',
      '    osd.2 (root=default,host=vm) is down',
    ]) {
      await host.logged('[WRN]', message);
    }
    await host.notify('clog', { id: { ...entry('[ERR]', 'Health check failed: of a script'), name: 'client.admin' } });
    assert.match(JSON.stringify(await receiver.received(1)), /of a script/);
    assert.equal((await row(host, 'ops', ({ queued }) => queued === 0)).sent, 1);
  });
}

test('Alertmanager gets one alert for each different log message of a sender', async (t) => {
  const { receiver, host } = await startWith(t, { kind: 'alertmanager' });
  for (const message of ['first', 'second', 'third', 'first']) {
    await host.logged('[ERR]', message);
  }
  await row(host, 'ops', ({ sent }) => sent === 4);
  const alerts = (await receiver.received(1)).flat();
  const byLabels = new Map(alerts.map(({ labels, annotations }) => [JSON.stringify(labels), annotations.summary]));
  assert.deepEqual([...byLabels.values()], ['first', 'second', 'third']);
});

test('A log entry that waited for Alertmanager does not arrive as resolved', async (t) => {
  const { receiver, host } = await startWith(t, { kind: 'alertmanager' });
  receiver.answers.push({ status: 503 });
  await host.logged('[ERR]', 'late');
  await host.clock.pausing(1000);
  host.clock.advance(600_000);
  const [, [alert]] = await receiver.received(2);
  assert.equal(Date.parse(alert.endsAt), host.clock.now() + 300_000);
});

test('PagerDuty gets only health checks by default', async (t) => {
  const { host } = await startWith(t, { kind: 'pagerduty' });
  assert.deepEqual((await host.ls())[0].events, ['health']);
});

test('A PagerDuty test resolves its own incident', async (t) => {
  const { receiver, host } = await startWith(t, { kind: 'pagerduty' });
  await host.set('test', 'ops');
  assert.deepEqual(pagesOf(await receiver.received(2)), [['trigger', 'test'], ['resolve', 'test']]);
});

test('Each log entry is a PagerDuty incident of its own, which resolves after an hour even across a restart', async (t) => {
  const { receiver, host: before } = await startWith(t, { kind: 'pagerduty', events: 'clog' });
  await before.logged('[ERR]', '2.1 scrub 1 errors');
  await before.logged('[ERR]', '2.2 scrub 1 errors');
  await row(before, 'ops', ({ sent }) => sent === 2);
  await before.stop();
  const [[, first], [, second]] = pagesOf(await receiver.received(2));
  assert.notEqual(first, second);

  const host = await start(t, { store: before.store });
  await tick(host, 3_540_000);
  await host.clock.pausing(60_000);
  assert.deepEqual((await host.ls()).map(({ sent, queued }) => sent + queued), [0]);
  await tick(host);
  assert.deepEqual(pagesOf(await receiver.received(4)).slice(2), [['resolve', first], ['resolve', second]]);
  await row(host, 'ops', () => host.store['state/ops/incidents'] === '{"format":1,"open":{}}');
});

test('Stored incidents of format 1 are resolved, and so is a lost-monitors incident that no manager could store', async (t) => {
  const receiver = await Receiver.start(t);
  const target = { name: 'ops', url: receiver.origin, kind: 'pagerduty', events: ['health', 'clog'], minLevel: 'warning', secret: 'key' };
  const store = { 'target/ops': JSON.stringify(target), 'state/ops/incidents': '{"format":1,"open":{"clog/0123456789abcdef":1000}}' };
  const host = await start(t, { store });
  await row(host, 'ops', ({ sent }) => sent === 1);
  await tick(host);
  assert.deepEqual(pagesOf(await receiver.received(2)), [['resolve', 'MGR_MONITORS_UNREACHABLE'], ['resolve', 'clog/0123456789abcdef']]);
});

test('A check that cleared while the receiver was down for longer than retry_for is still resolved', async (t) => {
  const { receiver, host } = await startWith(t, { kind: 'pagerduty' }, { options: { retry_for: '5' } });
  await host.healthIs(DOWN);
  await row(host, 'ops', ({ sent }) => sent === 1);
  receiver.answers.push({ status: 503 });
  await host.healthIs({});
  await host.clock.pausing(1000);
  host.clock.advance(6000);
  await row(host, 'ops', ({ dropped }) => dropped === 1);
  await tick(host);
  assert.deepEqual(changesOf(await receiver.received(3)), ['new OSD_DOWN', 'cleared OSD_DOWN', 'cleared OSD_DOWN']);
});

test('A check that was refused for lack of a header is sent again when the header is set', async (t) => {
  const { receiver, host } = await startWith(t, plain);
  receiver.answers.push({ status: 401 });
  await host.healthIs(DOWN);
  await row(host, 'ops', ({ dropped }) => dropped === 1);
  await host.set('headers', 'ops', 'Authorization: Bearer token');
  assert.deepEqual(changesOf(await receiver.received(2)), ['new OSD_DOWN', 'new OSD_DOWN']);
});

test('Throttling that Teams reports in the body of a 200 response is retried', async (t) => {
  const { receiver, host } = await startWith(t, { kind: 'teams' });
  receiver.answers.push({ reply: 'Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error 429 with' });
  await host.healthIs(DOWN);
  const { sent, queued } = await row(host, 'ops', ({ last_error: error, last_success: success }) => (error ?? success) !== null);
  assert.deepEqual([sent, queued], [0, 1]);
});

for (const [outcome, error] of [['hang', undefined], ['fail', new Error('timed out')]]) {
  test(`Lost monitors are posted and resolved while store writes ${outcome}, and the state is stored afterwards`, async (t) => {
    const { receiver, host } = await startWith(t, plain);
    const release = blockWrites(host);
    await host.healthIs(DOWN);
    await receiver.received(1);
    await host.healthIs({ ...DOWN, ...LOST });
    await receiver.received(2);
    await host.healthIs(DOWN);
    assert.deepEqual(changesOf(await receiver.received(3)),
      ['new OSD_DOWN', 'new MGR_MONITORS_UNREACHABLE', 'cleared MGR_MONITORS_UNREACHABLE']);
    await row(host, 'ops', ({ sent }) => sent === 3);

    release(error);
    await new Promise(setImmediate);
    await tick(host);
    await row(host, 'ops', () => Object.keys(JSON.parse(host.store['state/ops'] ?? '{}')).join() === 'OSD_DOWN');
  });
}

test('A manager that finds the monitors again and steps down resolves its alert before it stops', async (t) => {
  const { receiver, host } = await startWith(t, plain);
  await host.healthIs(LOST);
  await row(host, 'ops', ({ sent }) => sent === 1);
  host.setDocument('health', { json: '{"checks":{}}' });
  await host.stop();
  assert.deepEqual(changesOf(receiver.requests.map(({ json }) => json)).at(-1), 'cleared MGR_MONITORS_UNREACHABLE');
});

test('The lost-monitors incident of a replaced manager is resolved when that manager returns as a standby', async (t) => {
  const { receiver, host } = await startWith(t, { kind: 'pagerduty' });
  host.setDocument('mgr_map', { standbys: [{ gid: 7, name: 'x' }] });
  await tick(host);
  await tick(host);
  await host.clock.pausing(60_000);
  await row(host, 'ops', ({ queued }) => queued === 0);
  assert.deepEqual(pagesOf(receiver.requests.map(({ json }) => json)), [['resolve', 'MGR_MONITORS_UNREACHABLE']]);
});
