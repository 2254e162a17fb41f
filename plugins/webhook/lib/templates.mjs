import { readFileSync } from 'node:fs';
import { plain } from './formats.mjs';

/** The kinds that are a file of `templates/`. */
export const TEMPLATED = ['slack', 'teams', 'pagerduty'];

const EINVAL = -22;

/** To try again would not help. */
export class TemplateError extends Error {}

/** @param {{kind: string, template?: string}} target */
export const isTemplated = ({ kind, template }) => template !== undefined || TEMPLATED.includes(kind);

/**
 * The body for one event.
 * @param {{kind: string, secret: string, template?: string}} target @param {{incident?: string}} happened
 * @param {import('mgrp').Mgr} mgr
 */
export async function render({ kind, secret, template }, happened, mgr) {
  const [event] = plain([happened], mgr.fsid, 0).events;
  const title = `Ceph ${event.change === 'cleared' ? 'cleared' : event.level}: ${event.message ?? `${event.summary} (${event.code})`}`;
  const text = template ?? readFileSync(new URL(`../templates/${kind}.sbn`, import.meta.url), 'utf8');

  // Only our own templates get the secret: an error of another one could show it.
  const incident = happened.incident ?? event.code;
  const values = { cluster: mgr.fsid, event, title, incident, secret: template === undefined ? secret : undefined };
  const body = await mgr.renderTemplate(text, values).catch((error) => {
    throw error.errno === EINVAL ? new TemplateError(error.message) : error;
  });
  try {
    JSON.parse(body);
  } catch {
    throw new TemplateError('the template output is not valid JSON: insert text as {{ title | object.to_json }}, without quotes around it');
  }
  return body;
}
