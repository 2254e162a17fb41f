// The sections of the monitors' configuration in which an option is set. The most specific one applies.
import { useContext, useState } from 'preact/hooks';
import { query, type Values } from './api';
import { HIDDEN } from './commandModel';
import { useRepeat } from './hooks';
import { HostContext, MANAGER, programFor, type ModuleHost } from './moduleHost';
import { changesOption } from './optionCheck';

const REFRESH_SECONDS = 30;

/** `who` is a section with its mask, such as osd/class:ssd. */
export interface Setting { who: string; section: string; value: string }

interface Entry { section: string; mask?: string; name: string; value: string }

/** Returns nothing for an option of a sidecar, which has no sections. */
export async function readSettings(host: ModuleHost, who: string, name: string): Promise<Setting[] | undefined> {
  if (programFor(host, `config get ${who} ${name}`) !== MANAGER.cli) {
    return undefined;
  }
  const spelled = (text: string) => text.replace(/[- ]/g, '_');
  return ((await query({ prefix: 'config dump' })).output as Entry[]).filter((entry) => spelled(entry.name) === spelled(name))
    .map(({ section, mask, value }) => ({ who: mask ? `${section}/${mask}` : section, section, value }));
}

/** A mask alone, such as host:a, belongs to the section global. */
const sectionOf = (who: string) => who.split('/').find((part) => !part.includes(':')) ?? 'global';

const covers = (outer: string, inner: string) => outer === 'global' || `${inner}.`.startsWith(`${outer}.`);

/** Of the settings without a mask, the one that applies to a daemon or section. */
export function settingFor(who: string, settings: Setting[]): Setting | undefined {
  const rank = ({ section }: Setting) => (section === 'global' ? 0 : section.length);
  return settings.filter((one) => one.who === one.section && covers(one.section, sectionOf(who)))
    .sort((one, other) => rank(other) - rank(one))[0];
}

/** Only the monitors know which daemons a mask matches, so each of these settings may apply to the daemon or section. */
export function maskedSettingsFor(who: string, settings: Setting[]): Setting[] {
  return settings.filter((one) => one.who !== one.section && covers(one.section, sectionOf(who)));
}

function describe(prefix: string, who: string, settings: Setting[], isSensitive: boolean): string {
  const others = settings.filter((one) => one.who !== who);
  const listed = ({ who: place, value }: Setting) => `${place} (“${isSensitive ? HIDDEN : value}”)`;
  const fallback = settingFor(who, others);
  const overrides = others.filter((one) => one !== fallback && covers(sectionOf(who), one.section));
  const masked = maskedSettingsFor(who, others).filter((one) => !overrides.includes(one));
  const [bySection, byMask] = [true, false].map((isPlain) => overrides.filter((one) => (one.who === one.section) === isPlain));
  const after = fallback ? `The value for ${listed(fallback)} will apply.` : 'Its default will apply, unless a local ceph.conf sets it.';
  return [
    prefix === 'config rm' && (others.length < settings.length ? after : `It is not set there, so nothing will change. ${after}`),
    prefix === 'config rm' && masked.length > 0 && `It stays set for ${masked.map(listed).join(', ')}.`,
    bySection.length > 0 && `It is overridden for ${bySection.map(listed).join(', ')}.`,
    byMask.length > 0 && `Daemons that match ${byMask.map(listed).join(' or ')} use that value instead.`,
  ].filter(Boolean).join(' ');
}

/** Which value applies after 'config set' or 'config rm'. */
export function useSectionNote(prefix: string, { who, name }: Values, isSensitive: boolean): string {
  const host = useContext(HostContext);
  const [settings, setSettings] = useState<Setting[]>();
  const failure = useRepeat(prefix, async () => {
    setSettings(changesOption(prefix) ? await readSettings(host, `${who}`, `${name}`) : undefined);
  }, REFRESH_SECONDS);
  const note = settings ? describe(prefix, `${who}`, settings, isSensitive) : '';
  return failure ? `It is unknown which value will apply. ${failure}` : note;
}
