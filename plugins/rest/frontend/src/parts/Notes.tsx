import { useContext, useState } from 'preact/hooks';
import type { Values } from '../api';
import { commandLine } from '../commandLine';
import type { Signature } from '../commandModel';
import { RatiosContext } from '../limits';
import { HostContext, lineFor, withHints } from '../moduleHost';
import type { Message } from '../outcome';

export const useHints = (text: string): string => withHints(useContext(HostContext), text);

export function MessageView({ message: { text, mood } }: { message: Message }) {
  return <p class={`note ${mood}`} role={mood === 'bad' ? 'alert' : 'status'}>{useHints(text)}</p>;
}

export function Problem({ text }: { text?: string }) {
  return text ? <MessageView message={{ text, mood: 'bad' }} /> : null;
}

/** A usage that is less than this below the nearfull ratio is shown as a warning. */
export const NEARFULL_MARGIN = 0.1;

function moodOfUsage(share: number, nearfull: number): string {
  if (share >= nearfull) {
    return 'bad';
  }
  return share >= nearfull - NEARFULL_MARGIN ? 'warn' : '';
}

export function Meter({ share }: { share: number }) {
  const { nearfull } = useContext(RatiosContext);
  return <div class={`meter ${nearfull ? moodOfUsage(share, nearfull) : ''}`}><i style={{ width: `${100 * (share || 0)}%` }} /></div>;
}

export function CommandLine({ command, values }: { command: Signature; values: Values }) {
  const line = commandLine(useContext(HostContext), command, values);
  return line ? <AddressedLine line={line} /> : <p class="note">No command line can express this, because of limits of Ceph's CLI.</p>;
}

/** One finished line for Ceph's CLI, such as the advice for a health check. */
export function ShellLine({ line }: { line: string }) {
  return <AddressedLine line={lineFor(useContext(HostContext), line)} />;
}

/** Over plain HTTP there is no clipboard; a click selects the line then. */
export function AddressedLine({ line }: { line: string }) {
  const [copied, setCopied] = useState('');
  const copy = () => navigator.clipboard.writeText(line).then(() => setCopied(line));
  // Within quotes, && can be part of a name.
  const commands = /['"]/.test(line) ? [line] : line.split(/(?<= &&\s)/);
  return (
    <div class="shell">
      <code>{commands.map((command) => <span>{command}</span>)}</code>
      {isSecureContext && <button type="button" onClick={copy}>{copied === line ? 'Copied' : 'Copy'}</button>}
    </div>
  );
}
