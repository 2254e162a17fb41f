// The daemon that runs the modules: a manager, or a sidecar, whose commands Ceph's CLI does not know.
import { createContext } from 'preact';

export interface ModuleHost { observed: string[]; reading: string[]; cli: string; commands: string[] }

export const MANAGER: ModuleHost = { observed: [], reading: [], cli: 'ceph', commands: [] };

export const HostContext = createContext(MANAGER);

/** What a sidecar handles in addition to the commands of its modules. */
const BUILT_IN = /^(module |mgr module (enable|disable) |mgr services|config (set|get|rm) mgr\S* mgr\/|health( detail)?$)/;

export const isBuiltIn = (command: string): boolean => BUILT_IN.test(command);

export function isForHost(host: ModuleHost, command: string): boolean {
  return isBuiltIn(command) || host.commands.some((prefix) => `${command} `.startsWith(`${prefix} `));
}

/** Takes a command line for Ceph's CLI, or several joined by &&, and addresses the host's commands to the host. */
export function lineFor(host: ModuleHost, line: string): string {
  const address = (part: string) => {
    const command = part.slice('ceph '.length);
    return part.startsWith('ceph ') && isForHost(host, command) ? `${host.cli} ${command}` : part;
  };
  return line.split(/( &&[ \n])/).map(address).join('');
}
