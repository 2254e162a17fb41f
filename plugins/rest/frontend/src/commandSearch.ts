// Finds commands by their words, their help, a task or a pasted line.
import type { Command } from './commandModel';

const SYNONYMS = [['rm', 'remove', 'delete', 'del'], ['ls', 'list'], ['create', 'add', 'new'], ['set', 'change']];

/** Tasks that the help of their commands does not name. */
const TASKS: Record<string, string | undefined> = {
  'preview': 'reboot restart maintenance', 'osd ok-to-stop': 'reboot restart maintenance', 'osd set-group': 'reboot maintenance noout',
};

/** A word counts less the further down in this list it is found. */
function placesOf({ prefix, help, arguments: declared }: Command): string[] {
  const choices = declared.flatMap(({ schema }) => (schema.items ?? schema).enum ?? []);
  const names = declared.map(({ name }) => name);
  return [prefix, `${choices.join(' ')} ${TASKS[prefix] ?? ''}`, `${help} ${names.join(' ')}`].map((text) => text.toLowerCase());
}

function costOfWord(word: string, places: string[]): number {
  const meanings = SYNONYMS.find((words) => words.includes(word)) ?? [word];
  const whole = places.findIndex((place) => place.split(' ').some((one) => meanings.includes(one)));
  const partial = places.findIndex((place) => place.includes(word));
  return Math.min(whole < 0 ? Infinity : whole, partial < 0 ? Infinity : partial + 1.5);
}

/** The best match comes first. */
export function search(commands: Command[], typed: string): Command[] {
  // A pasted line can have a prompt, and options with values before the command.
  const text = typed.toLowerCase().replace(/ (-s|--status)\b(?!-)/, ' status')
    .replace(/^(.*?[\s/])?ceph\s+(-\S+\s+('[^']*'|\S+)\s+)*/, '').trim().replace(/\s+/g, ' ');
  function costOf(command: Command): number {
    const { prefix } = command;
    if (prefix.startsWith(text)) {
      return -1;
    }
    const places = placesOf(command);
    const byWords = text.split(' ').reduce((sum, word) => sum + costOfWord(word, places), prefix.length / 1000);
    return Math.min(byWords, text.startsWith(`${prefix} `) ? 0.5 - prefix.length / 1000 : Infinity);
  }
  return commands.map((command) => ({ command, cost: costOf(command) })).filter(({ cost }) => cost < Infinity)
    .sort((one, other) => one.cost - other.cost).map(({ command }) => command);
}
