import { useContext, useState } from 'preact/hooks';
import { RatiosContext } from '../limits';
import { HostContext, lineFor } from '../moduleHost';

export function Problem({ text }: { text?: string }) {
  return text ? <p class="note bad" role="alert">{text}</p> : null;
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

/** One command that was composed for Ceph's CLI, such as from a form. */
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
