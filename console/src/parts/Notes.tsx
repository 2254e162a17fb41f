import { useContext, useState } from 'preact/hooks';
import { HostContext, lineFor } from '../moduleHost';

export function Problem({ text }: { text?: string }) {
  return text ? <p class="note bad" role="alert">{text}</p> : null;
}

export function Meter({ share }: { share: number }) {
  const mood = share >= 0.85 ? 'bad' : share >= 0.75 ? 'warn' : '';
  return <div class={`meter ${mood}`}><i style={{ width: `${100 * (share || 0)}%` }} /></div>;
}

/** Over plain HTTP there is no clipboard; a click selects the line then. */
export function ShellLine(props: { line: string }) {
  const line = lineFor(useContext(HostContext), props.line);
  const [copied, setCopied] = useState('');
  const copy = () => navigator.clipboard.writeText(line).then(() => setCopied(line));
  return (
    <div class="shell">
      <code>{line}</code>
      {isSecureContext && <button type="button" onClick={copy}>{copied === line ? 'Copied' : 'Copy'}</button>}
    </div>
  );
}
