// The daemon that runs the modules: a manager, or a sidecar, whose commands Ceph's CLI does not know.
import { createContext } from 'preact';

export interface ModuleHost { observed: string[]; reading: string[]; cli: string; commands: string[]; built_in: string[] }

export const MANAGER: ModuleHost = { observed: [], reading: [], cli: 'ceph', commands: [], built_in: [] };

export const HostContext = createContext(MANAGER);

export const isBuiltIn = (host: ModuleHost, command: string): boolean => host.built_in.some((start) => `${command} `.startsWith(start));

export function isForHost(host: ModuleHost, command: string): boolean {
  return isBuiltIn(host, command) || host.commands.some((prefix) => `${command} `.startsWith(`${prefix} `));
}

/** Looks one command up in the host's lists. A line from a module's reply needs no lookup, because the host has addressed it. */
export function lineFor(host: ModuleHost, line: string): string {
  const command = line.slice('ceph '.length);
  return line.startsWith('ceph ') && isForHost(host, command) ? `${host.cli} ${command}` : line;
}
