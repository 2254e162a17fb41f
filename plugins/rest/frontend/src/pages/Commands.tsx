import { useState } from 'preact/hooks';
import type { Command } from '../commandModel';
import { search } from '../commandSearch';
import { useLive } from '../hooks';
import { LongList } from '../parts/LongList';
import { Problem } from '../parts/Notes';
import { CommandForm } from './CommandForm';

export const linkTo = (prefix: string) => `#commands/${prefix.replaceAll(' ', '+')}`;

const COMMON = ['status', 'health', 'diagnose', 'checkup', 'preview', 'df', 'osd tree', 'osd df', 'osd pool ls', 'pg stat', 'module ls'];

/** Common commands come first, and those that the console cannot run come last. */
function byUsefulness(commands: Command[]): Command[] {
  const common = COMMON.flatMap((wanted) => commands.filter(({ prefix }) => prefix === wanted));
  const others = commands.filter(({ prefix }) => !COMMON.includes(prefix));
  return [...common, ...others.filter((one) => !one.shell_only), ...others.filter((one) => one.shell_only)];
}

export function Commands({ chosen }: { chosen?: string }) {
  const [commands = [], problem] = useLive<Command[]>('cluster/command', 60);
  const [text, setText] = useState('');
  const found = text.trim() ? search(commands, text) : byUsefulness(commands);
  const command = commands.find(({ prefix }) => prefix === chosen);
  function openFirst(event: Event) {
    event.preventDefault();
    location.hash = found[0] ? linkTo(found[0].prefix) : location.hash;
  }
  return (
    <div class="stack">
      <Problem text={problem} />
      <h1>Commands</h1>
      <div class="split">
        <form class="card" onSubmit={openFirst}>
          <input type="search" aria-label="Search commands" placeholder={`Search ${commands.length} commands`}
            onInput={(event) => setText(event.currentTarget.value)} />
          <LongList key={text} label="Commands" items={found} rowHeight={50} row={(one) => (
            <a key={one.prefix} class="choice" href={linkTo(one.prefix)} aria-current={one === command}>
              {one.prefix}<br /><small class="faint">{one.help}</small>
            </a>
          )} />
        </form>
        {command ? <CommandForm key={chosen} command={command} /> : <p class="faint">Select a command, or search and press Enter.</p>}
      </div>
    </div>
  );
}
