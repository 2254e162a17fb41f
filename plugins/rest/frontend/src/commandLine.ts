// The line that runs a command in a shell. test/command-lines.test.mjs imports this file, so its imports have extensions.
import type { Values } from './api';
import { plainTextOf, withoutSecrets, type Argument, type Signature } from './commandModel.ts';
import { MANAGER, programFor, type ModuleHost } from './moduleHost.ts';

/** Ceph's CLI takes these for itself, and also every abbreviation of them. */
const CLI_OPTIONS = `admin-daemon block cluster completion concise conf connect-timeout daemon-output-file format help id in-file name
  out-file period setgroup setuser status user verbose version watch-channel watch-debug watch-error watch-info watch-sec watch-warn`
  .split(/\s+/);

/** The CLI takes each of Ceph's configuration options too. They have these names, or begin with one and a dash. */
const CONFIG_OPTIONS = `admin auth bdev bluefs bluestore breakpad ceph cephadm cephfs cephsqlite cephx chdir client clog cluster
  compressor container crash crimson crush daemonize dbstore debug default defer device-failure enable-experimental erasure-code-dir err
  event exporter fake fatal filer filestore fio foreground fsid fuse gss heartbeat host immutable inject jaeger journal journaler key
  keyfile keyring kstore leveldb libcephsqlite librados lockdep log max-rotating mds mempool memstore mgr mon monmap motr ms no nvmeof
  objecter objectstore openssl osd osdc paxos perf pid plugin public qat rados rbd restapi rgw rocksdb rotating run-dir seastore service
  setuser show target-max thp threadpool throttler tmp uadk`.split(/\s+/);

const optionOf = ({ name }: Argument) => `--${name.replaceAll('_', '-')}`;

function isTakenByCli(word: string): boolean {
  const name = /^--([^=]+)/.exec(word)?.[1];
  return name !== undefined
    && (CLI_OPTIONS.some((option) => option.startsWith(name)) || CONFIG_OPTIONS.some((option) => `${name}-`.startsWith(`${option}-`)));
}

interface Given { argument: Argument; texts: string[] }

const isFlag = ({ required, schema }: Argument) => schema.type === 'boolean' && !required;

function fitsPosition({ argument, texts }: Given): boolean {
  // The CLI treats the rest of a line after 'injectargs' specially.
  const isOption = (text: string) => text === 'injectargs' || (/^-\D/.test(text) && !argument.schema.enum);
  const isSplit = argument.schema.items && argument.type !== 'CephString' && texts.some((text) => text.includes(','));
  return texts.length > 0 && argument.positional !== false && !isFlag(argument) && !isSplit && !texts.some(isOption);
}

/** In --name=value, the CLI cuts the value at a line break, and splits a list's value at commas. */
const fitsOption = ({ argument, texts }: Given) => !texts.some((text) => (argument.schema.items ? /^$|[\n,]/ : /^$|\n/).test(text));

/** How many arguments go by position. That ends where one is left out, and after a list, which takes all further words. */
function countPositions(all: Given[]): number {
  const end = all.findIndex((one, index) => !fitsPosition(one) || all[index - 1]?.argument.schema.items);
  const readsBetter = ({ argument }: Given) => argument.required || argument.schema.items || argument.schema.enum;
  return 1 + all.slice(0, end < 0 ? undefined : end)
    .findLastIndex((one) => readsBetter(one) || !fitsOption(one) || isTakenByCli(optionOf(one.argument)));
}

function optionsOf({ argument, texts }: Given): string[] {
  return texts.map((text) => (isFlag(argument) && text === 'true' ? optionOf(argument) : `${optionOf(argument)}=${text}`));
}

/** Ceph's CLI refuses a string with other characters than printable ASCII. */
const isPrintable = ({ argument, texts }: Given) => argument.type !== 'CephString' || texts.every((text) => /^[ -~\t-\r]*$/.test(text));

const quote = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** Secrets are masked, and a required value that is missing appears as NAME. Returns nothing if no line can express the values. */
export function commandLine(host: ModuleHost, command: Signature, values: Values): string | undefined {
  const shown = withoutSecrets(command, values);
  // The CLI passes over the optional word in 'osd blocklist [range] add', and does not find that command by named arguments.
  const isPassedOver = ({ name }: Argument) => command.prefix === 'osd blocklist' && name === 'range' && !(name in values);
  const all = command.arguments.filter((argument) => !isPassedOver(argument)).map((argument) => {
    const value = shown[argument.name] ?? (argument.required ? argument.name.toUpperCase() : []);
    return { argument, texts: [value].flat().map(String) };
  });
  const plainText = plainTextOf(command, shown);
  // By position, 'add-hosts' as a value of 'preview' would select the command 'preview add-hosts'.
  const isAmbiguous = host.commands.some((prefix) => prefix.startsWith(`${command.prefix} `) && `${plainText} `.startsWith(`${prefix} `));
  const count = isAmbiguous ? 0 : countPositions(all);
  const named = all.slice(count);
  const program = programFor(host, plainText);
  const isAccepted = program !== MANAGER.cli || all.every(isPrintable);
  // The CLI sends get_command_descriptions itself, and does not accept it from a user.
  if (!isAccepted || !named.every(fitsOption) || plainText.includes('\0') || command.prefix === 'get_command_descriptions') {
    return undefined;
  }
  const words = [...all.slice(0, count).flatMap(({ texts }) => texts), ...named.flatMap(optionsOf)];
  const input = values.inbuf ? ['-i', 'FILE'] : [];
  // The CLI passes everything after -- to the command.
  const taken = words.findIndex(isTakenByCli);
  const ordered = taken < 0 ? [...words, ...input] : words.toSpliced(taken, 0, ...input, '--');
  return [program, ...[...command.prefix.split(' '), ...ordered].map(quote)].join(' ');
}
