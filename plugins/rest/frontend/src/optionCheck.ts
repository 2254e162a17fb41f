// What the host knows about an option that 'config set' or 'config rm' changes.
import { useState } from 'preact/hooks';
import { get, post, queryOf, type Reply, type Values } from './api';
import type { Argument, Signature } from './commandModel';
import { useRepeat } from './hooks';

const PATH = 'command/module/check-option';
const TIMEOUT_SECONDS = 20;
const REFRESH_SECONDS = 30;

export interface OptionCheck { sensitive: boolean; reasons: { severity: 'unsafe' | 'warning'; text: string }[] }

export const changesOption = (prefix: string): boolean => prefix === 'config set' || prefix === 'config rm';

/** The value travels as the command's input, which is never logged. */
export async function checkOption({ name, value }: Values): Promise<OptionCheck> {
  return (await post<Reply>(PATH, { option: name, inbuf: value }, TIMEOUT_SECONDS)).output as OptionCheck;
}

/** Whether the option that a command changes may hold a secret. It counts as one until the host has replied. */
export function useSensitive(prefix: string, { name = '' }: Values): boolean {
  const [byName, setByName] = useState(new Map<Values[string], boolean>());
  useRepeat(`${prefix} ${name}`, async () => {
    if (changesOption(prefix) && name) {
      const { sensitive } = (await get<Reply>(`${PATH}?${queryOf({ option: name })}`)).output as OptionCheck;
      setByName((known) => new Map(known).set(name, sensitive));
    }
  }, REFRESH_SECONDS);
  return changesOption(prefix) && (byName.get(name) ?? true);
}

/** The command as a page may show it. */
export function maskedIf(isSensitive: boolean, command: Signature): Signature {
  const masked = (one: Argument) => (one.name === 'value' ? { ...one, schema: { ...one.schema, format: 'password' } } : one);
  return isSensitive ? { ...command, arguments: command.arguments.map(masked) } : command;
}
