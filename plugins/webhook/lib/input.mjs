import { CommandError } from 'mgrp';

/** The text of the file that a command got with -i. @param {Uint8Array} bytes */
export function inputText(bytes) {
  // Windows PowerShell writes UTF-16. TextDecoder removes a byte order mark, but does not choose the encoding by it.
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes).trim();
  } catch {
    throw new CommandError('EINVAL', `the input file is not valid ${encoding.toUpperCase()}: save it as UTF-8`);
  }
}
