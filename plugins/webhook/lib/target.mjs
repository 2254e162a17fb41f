import { CommandError } from 'mgrp';
import { LEVELS } from './levels.mjs';
import { TEMPLATED } from './templates.mjs';

export const KINDS = ['alertmanager', 'plain', ...TEMPLATED];
export const EVENTS = ['health', 'clog'];

const ALERTS_PATH = '/api/v2/alerts';
const MAX_SECRET_BYTES = 4096;

/** Checks what an operator typed and gives the target that is stored: `{name, url, kind, events, minLevel, secret}`. */
export function makeTarget({ name, url, kind = 'alertmanager', events, min_level: minLevel = 'warning' }, secret = '') {
  if (!/^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/.test(name)) {
    throw new CommandError('EINVAL', 'invalid webhook name: use up to 63 letters, digits, "_", "-" and ".", starting with a letter or digit');
  }
  if (!KINDS.includes(kind)) {
    throw new CommandError('EINVAL', `unknown kind "${kind}": use one of ${KINDS.join(', ')}`);
  }
  if (!LEVELS.includes(minLevel)) {
    throw new CommandError('EINVAL', `unknown min_level "${minLevel}": use one of ${LEVELS.join(', ')}`);
  }
  if (Buffer.byteLength(secret) > MAX_SECRET_BYTES) {
    throw new CommandError('E2BIG', `the secret is longer than ${MAX_SECRET_BYTES} bytes`);
  }
  if (kind === 'pagerduty' && secret === '') {
    throw new CommandError('EINVAL', 'a PagerDuty webhook needs an integration key: pass a file that contains it with -i');
  }
  const defaultEvents = kind === 'pagerduty' ? 'health' : EVENTS.join(',');
  return { name, url: checkedUrl(url, kind), kind, events: checkedEvents(events ?? defaultEvents), minLevel, secret };
}

function checkedUrl(text, kind) {
  let url;
  try {
    url = new URL(text);
  } catch {
    throw new CommandError('EINVAL', 'invalid URL: use one like https://alertmanager.example:9093');
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    throw new CommandError('EINVAL', `the URL must use http or https, not "${url.protocol}"`);
  }
  url.hash = '';
  if (kind === 'alertmanager') {
    url.pathname = alertsPath(url.pathname);
  }
  return url.href;
}

/** Adds the part of Alertmanager's API path that is missing. */
function alertsPath(typed) {
  const path = typed.replace(/\/+$/, '');
  if (path.endsWith('/alerts')) {
    return path;
  }
  return path + (/\/api\/v\d$/.test(path) ? '/alerts' : ALERTS_PATH);
}

/** A target from the store. Version 0.2.0 stored the Alertmanager path twice when the operator had typed a part of it. */
export function storedTarget(target) {
  const url = new URL(target.url);
  const path = url.pathname.replace(/\/api\/v2(\/alerts)?\/api\/v2\/alerts$/, ALERTS_PATH);
  if (target.kind !== 'alertmanager' || path === url.pathname) {
    return target;
  }
  url.pathname = path;
  return { ...target, url: url.href };
}

function checkedEvents(text) {
  const events = [...new Set(text.split(',').map((word) => word.trim()).filter(Boolean))];
  const strange = events.find((event) => !EVENTS.includes(event));
  if (strange !== undefined || events.length === 0) {
    throw new CommandError('EINVAL', `invalid events "${text}": use ${EVENTS.join(', ')} or both, separated by a comma`);
  }
  return events;
}

/** Only the origin is shown, because receivers carry tokens in the user, the path or the query. */
export const shownUrl = (text) => new URL(text).origin;
