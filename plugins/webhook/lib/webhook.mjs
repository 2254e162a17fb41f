import { CommandError, defineModule } from 'mgrp';
import { describeResponse, reasonOf } from './delivery.mjs';
import { testEvent } from './formats.mjs';
import { firingChecks } from './health.mjs';
import { inputText } from './input.mjs';
import { Receiver } from './receiver.mjs';
import { parseCertificates, parseHeaders } from './settings.mjs';
import { StateWriter } from './state-writer.mjs';
import { table } from './table.mjs';
import { makeTarget, shownUrl, storedTarget } from './target.mjs';
import { render } from './templates.mjs';

const TARGET = 'target/';
const MAX_TARGETS = 32;
const DRAIN_MS = 1500;

const ADD = 'webhook add name=name,type=CephString name=url,type=CephString'
  + ' name=kind,type=CephChoices,strings=alertmanager|plain|slack|teams|pagerduty,req=false name=events,type=CephString,req=false'
  + ' name=min_level,type=CephChoices,strings=debug|info|sec|warning|error,req=false';

const NAME_HELP = { name: { desc: 'The name of the webhook', example: 'alerts' } };
const ADD_HELP = {
  ...NAME_HELP,
  url: { desc: 'The URL to post to', example: 'https://alerts.example' },
  kind: { desc: 'The format of the posts; by default alertmanager', example: 'slack' },
  events: { desc: 'health, clog or health,clog; by default both, but only health for PagerDuty', example: 'health' },
  min_level: { desc: 'The lowest level to post; by default warning' },
};

/** The module. @param clock `now`, `sleep`, `random`. @param post sends one body to one target. */
export function webhook({ clock, post }) {
  const receivers = new Map();
  let serving = false;
  let writer;
  let standbys = new Set();
  let lastChange = Promise.resolve();

  const open = (target, mgr) => {
    const receiver = new Receiver(target, { mgr, clock, post, writer });
    receivers.set(target.name, receiver);
    if (serving) {
      receiver.start();
    }
    return receiver;
  };

  const find = (name) => {
    const receiver = receivers.get(name);
    if (receiver === undefined) {
      throw new CommandError('ENOENT', `webhook "${name}" does not exist: see "webhook ls"`);
    }
    return receiver;
  };

  // One at a time, so that a command neither overwrites another's setting in the store nor restores a removed webhook.
  const inTurn = (change) => {
    const done = lastChange.then(change);
    lastChange = done.catch(() => {});
    return done;
  };

  const update = (name, changes, mgr) => inTurn(async () => {
    const receiver = find(name);
    const target = { ...receiver.target, ...changes };
    await mgr.store.setJson(TARGET + name, target);
    receiver.reconfigure(target);
  });

  const add = (target, mgr) => inTurn(async () => {
    if (receivers.has(target.name)) {
      throw new CommandError('EEXIST', `webhook "${target.name}" already exists: remove it first with "webhook rm ${target.name}"`);
    }
    if (receivers.size >= MAX_TARGETS) {
      throw new CommandError('ENOSPC', `the limit of ${MAX_TARGETS} webhooks is reached: remove one first with "webhook rm"`);
    }
    const receiver = open(target, mgr);
    try {
      await mgr.store.setJson(TARGET + target.name, target);
    } catch (error) {
      receivers.delete(target.name);
      await receiver.stop();
      throw error;
    }
    return receiver;
  });

  const remove = (name, mgr) => inTurn(async () => {
    const receiver = find(name);
    await mgr.store.delete(TARGET + name);
    receivers.delete(name);
    await receiver.forget();
  });

  const look = async (mgr, some = receivers.values()) => {
    const checks = firingChecks(await mgr.get('health'));
    if (checks !== null) {
      for (const receiver of some) {
        receiver.healthChanged(checks);
      }
    }
  };

  const hasNewStandby = async (mgr) => {
    const before = standbys;
    const map = await mgr.get('mgr_map').catch(() => null);
    standbys = new Set((map?.standbys ?? []).map(({ gid }) => gid));
    return [...standbys].some((gid) => !before.has(gid));
  };

  const drain = async (mgr) => {
    const all = [...receivers.values()];

    // A manager that finds the monitors again may learn that it was replaced, and its successor does not know of this alert.
    await look(mgr, all.filter((receiver) => receiver.hasReportedLostMonitors)).catch(() => {});
    await Promise.all(all.map((receiver) => receiver.delivery.settled()));
    await writer.flush();
  };

  return defineModule({
    options: {
      resend_interval: { type: 'secs', default: 60, min: 1, desc: 'How often active alerts are sent to Alertmanager again' },
      change_interval: { type: 'secs', default: 60, min: 0, desc: 'Shortest time between posts of a check whose text alone changes' },
      retry_for: { type: 'secs', default: 3600, min: 1, desc: 'How long a failed post is retried' },
      timeout: { type: 'secs', default: 10, min: 1, max: 300, desc: 'How long to wait for a response' },
      queue_length: { type: 'uint', default: 1000, min: 1, max: 100000, desc: 'Maximum number of queued events per webhook' },
      resolve_log_after: { type: 'secs', default: 3600, min: 1, desc: 'How long the PagerDuty incident of a log entry stays open' },
    },

    commands: {
      [ADD]: {
        desc: 'Post health changes and cluster log entries to a URL; -i FILE gives a signing secret or the PagerDuty key',
        argHelp: ADD_HELP,
        perm: 'rw',
        async handler(args, mgr, call) {
          const target = makeTarget(args, inputText(call.inbuf));
          const receiver = await add(target, mgr);
          await look(mgr, [receiver])
            .catch((error) => mgr.log.warning('%s: cannot read the current health checks: %s', target.name, error.message));
          return `webhook ${target.name} added: try it with "webhook test ${target.name}"\n`;
        },
      },
      'webhook ls': {
        desc: 'List the webhooks with their delivery status',
        perm: 'r',
        handler(args, mgr, { format }) {
          const rows = [...receivers.values()].map(describe).sort((a, b) => (a.name < b.name ? -1 : 1));
          return format === undefined || format === 'plain' ? asText(rows) : rows;
        },
      },
      'webhook rm name=name,type=CephString': {
        desc: 'Remove a webhook',
        argHelp: NAME_HELP,
        perm: 'rw',
        async handler({ name }, mgr) {
          await remove(name, mgr);
          return `webhook ${name} removed\n`;
        },
      },
      'webhook template name=name,type=CephString': {
        desc: 'Set the Scriban template of a webhook from -i FILE; without a file, restore the default format',
        argHelp: NAME_HELP,
        perm: 'rw',
        async handler({ name }, mgr, { inbuf }) {
          const target = { ...find(name).target, template: inputText(inbuf) || undefined };
          const example = target.template && await render(target, testEvent(clock.now()), mgr).catch((error) => {
            throw new CommandError('EINVAL', error.message);
          });
          await update(name, { template: target.template }, mgr);
          return `webhook ${name}: ${example ? `template set; a test would post\n${example}` : `uses the ${target.kind} format`}\n`;
        },
      },
      'webhook headers name=name,type=CephString': {
        desc: 'Set the custom HTTP headers of a webhook from -i FILE, one "Name: value" per line; without a file, remove them',
        argHelp: NAME_HELP,
        perm: 'rw',
        async handler({ name }, mgr, { inbuf }) {
          const headers = parseHeaders(inputText(inbuf));
          await update(name, { headers }, mgr);
          return `webhook ${name}: ${headers ? `headers set: ${Object.keys(headers).join(', ')}` : 'custom headers removed'}\n`;
        },
      },
      'webhook ca name=name,type=CephString': {
        desc: 'Set the CA certificates that a webhook trusts from -i FILE (PEM); without a file, trust the default CAs',
        argHelp: NAME_HELP,
        perm: 'rw',
        async handler({ name }, mgr, { inbuf }) {
          const ca = parseCertificates(inputText(inbuf));
          await update(name, { ca }, mgr);
          return `webhook ${name}: ${ca ? 'custom CA set' : 'trusts the default CAs'}\n`;
        },
      },
      'webhook test name=name,type=CephString': {
        desc: 'Post a test event now and print the response',
        argHelp: NAME_HELP,
        perm: 'rw',
        async handler({ name }, mgr, { signal }) {
          const receiver = find(name);
          const began = clock.now();
          let answer;
          try {
            answer = await receiver.test(signal);
          } catch (error) {
            throw new CommandError('EIO', `webhook ${name}: ${reasonOf(error)}`);
          }
          if (answer.status < 200 || answer.status >= 300) {
            throw new CommandError('EIO', `webhook ${name}: the receiver returned ${describeResponse(answer)}`);
          }
          const status = describeResponse({ ...answer, body: '' });
          return `webhook ${name}: the receiver returned ${status} after ${clock.now() - began} ms${answer.body && `: ${answer.body}`}\n`;
        },
      },
    },

    notify: {
      health: (event, mgr) => look(mgr),
      clog({ id }) {
        for (const receiver of receivers.values()) {
          receiver.logged(id);
        }
      },
    },

    load(mgr) {
      writer = new StateWriter(mgr);
      for (const key of mgr.store.keys(TARGET)) {
        try {
          open(storedTarget(mgr.store.getJson(key)), mgr);
        } catch {
          // The parser's message quotes the stored text, which contains secrets.
          mgr.log.error('the stored key %s is not a valid webhook and is ignored; add the webhook again', key);
        }
      }
    },

    async serve(mgr, signal) {
      serving = true;
      for (const receiver of receivers.values()) {
        receiver.start();
      }
      const stored = [...receivers.values()];
      await hasNewStandby(mgr);
      await look(mgr);
      stored.forEach((receiver) => receiver.resolveLostMonitors());
      while (!signal.aborted) {
        await clock.sleep(mgr.options.resend_interval * 1000, signal).catch(() => {});
        for (const receiver of signal.aborted ? [] : receivers.values()) {
          receiver.tick();
        }
        writer.flush();

        // A manager that was cut off and replaced comes back as a standby, and can no longer resolve its own alert.
        if (!signal.aborted && await hasNewStandby(mgr)) {
          receivers.forEach((receiver) => receiver.resolveLostMonitors());
        }
      }
    },

    async shutdown(mgr) {
      if (serving) {
        const done = new AbortController();
        await Promise.race([drain(mgr), clock.sleep(DRAIN_MS, done.signal).catch(() => {})]);
        done.abort();
      }
      await Promise.all([...receivers.values()].map((receiver) => receiver.stop()));
    },
  });
}

function describe({ target, delivery }) {
  return {
    name: target.name,
    url: shownUrl(target.url),
    kind: target.kind,
    events: target.events,
    min_level: target.minLevel,
    signed: target.secret !== '',
    headers: Object.keys(target.headers ?? {}),
    custom_ca: target.ca !== undefined,
    last_success: delivery.lastSuccess === null ? null : new Date(delivery.lastSuccess).toISOString(),
    last_error: delivery.lastError === null ? null : { at: new Date(delivery.lastError.at).toISOString(), message: delivery.lastError.message },
    last_response: delivery.lastResponse,
    sent: delivery.sent,
    queued: delivery.queued,
    dropped: delivery.dropped,
  };
}

function asText(rows) {
  if (rows.length === 0) {
    return 'no webhooks: add one with "webhook add NAME URL"\n';
  }
  return table(
    ['NAME', 'KIND', 'EVENTS', 'LEVEL', 'SENT', 'QUEUED', 'DROPPED', 'LAST SUCCESS', 'LAST ERROR', 'URL'],
    rows.map((row) => [
      row.name, row.kind, row.events.join(','), row.min_level, String(row.sent), String(row.queued), String(row.dropped),
      row.last_success ?? 'never', row.last_error === null ? '-' : row.last_error.message, row.url,
    ]),
  );
}
