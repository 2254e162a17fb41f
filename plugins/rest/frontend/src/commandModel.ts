// Commands as the REST API describes them.
import type { Values } from './api';

interface Schema { type: string; format?: string; enum?: string[]; minimum?: number; maximum?: number; items?: Schema }
export interface Argument {
  name: string; type: string; required: boolean; schema: Schema; description?: string; example?: string; positional?: boolean;
}
export interface Signature { prefix: string; arguments: Argument[] }
export interface Command extends Signature { help: string; perm: string; shell_only?: boolean; needs_full_key: boolean }

export const HIDDEN = '***';

export const isSecret = ({ schema }: Argument): boolean => (schema.items ?? schema).format === 'password';

/** The values as the page may show them. */
export function withoutSecrets(command: Signature, values: Values): Values {
  const secrets = command.arguments.filter((argument) => argument.name in values && isSecret(argument));
  return { ...values, ...Object.fromEntries(secrets.map(({ name }) => [name, HIDDEN])) };
}

/** The prefix and the values, unquoted. It shows which daemon handles the command, and is not for a shell. */
export function plainTextOf(command: Signature, values: Values): string {
  return [command.prefix, ...command.arguments.flatMap(({ name }) => values[name] ?? [])].join(' ');
}

/** Declares the arguments of a command that the console composes itself. Text is required, unless it is listed as optional. */
export function argumentsOf(values: Values, kinds: Record<string, 'optional' | 'secret' | undefined> = {}): Argument[] {
  return Object.entries(values).map(([name, value]) => (typeof value === 'boolean'
    ? { name, type: 'CephBool', required: false, schema: { type: 'boolean' } }
    : {
      name, type: 'CephString', required: kinds[name] !== 'optional',
      schema: { type: 'string', format: kinds[name] === 'secret' ? 'password' : undefined },
    }));
}

/** The flags of these two commands restore access or risk data, so the manager refuses them from a module such as rest. */
export function hasAdminFlag(prefix: string, values: Values): boolean {
  const isSet = ([name, value]: [string, Values[string]]) => value === true && name !== 'dry_run';
  return ['module rollback', 'module reload'].includes(prefix) && Object.entries(values).some(isSet);
}
