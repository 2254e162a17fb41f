// The daemon that runs the modules: a manager, or a sidecar, whose commands Ceph's CLI does not know.
import { createContext } from 'preact';

export interface ModuleHost { observed: string[]; reading: string[]; cli: string; commands: string[]; built_in: string[] }

export const MANAGER: ModuleHost = { observed: [], reading: [], cli: 'ceph', commands: [], built_in: [] };

export const HostContext = createContext(MANAGER);

/** Whether observe mode holds back the module's changes. */
export const isHeld = (host: ModuleHost, module: string): boolean => host.observed.includes(module) && !host.reading.includes(module);

export const isBuiltIn = (host: ModuleHost, command: string): boolean => host.built_in.some((start) => `${command} `.startsWith(start));

export function isForHost(host: ModuleHost, command: string): boolean {
  return isBuiltIn(host, command) || host.commands.some((prefix) => `${command} `.startsWith(`${prefix} `));
}

/** What an operator types before a command. */
export const programFor = (host: ModuleHost, command: string): string => (isForHost(host, command) ? host.cli : MANAGER.cli);

/** Addresses a finished line for Ceph's CLI. A line from a module's reply needs none of this, because the host has addressed it. */
export function lineFor(host: ModuleHost, line: string): string {
  return line.replace(/^ceph (.*)/s, (_line, command: string) => `${programFor(host, command)} ${command}`);
}

/** Addresses the commands that a message suggests as 'ceph ...'. */
export function withHints(host: ModuleHost, text: string): string {
  return text.replace(/'(ceph [^'\n]+)'/g, (_hint, line: string) => `'${lineFor(host, line)}'`);
}
