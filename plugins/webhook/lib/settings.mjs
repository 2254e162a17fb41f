import { CommandError } from 'mgrp';

const MAX_HEADER_BYTES = 8192;
const MAX_CA_BYTES = 32768;

// These describe the connection or the body, so the module sets them itself.
const RESERVED_HEADERS = [
  'connection', 'content-length', 'expect', 'host', 'proxy-authorization', 'te', 'trailer', 'transfer-encoding', 'upgrade',
  'x-signature-256',
];

/**
 * Parses lines of `Name: value`; undefined when there are none. An error never repeats a line, because it may be a secret.
 * @param {string} text @returns {Record<string, string> | undefined}
 */
export function parseHeaders(text) {
  checkSize(text, MAX_HEADER_BYTES);
  /** @type {Map<string, [string, string]>} */
  const headers = new Map();
  for (const [index, line] of text.split(/\r\n?|\n/).map((one) => one.trim()).entries()) {
    if (line === '' || line.startsWith('#')) {
      continue;
    }
    const [, name, value] = /^([a-z\d][\w.-]*):[ \t]*(.*)$/i.exec(line) ?? [];
    if (name === undefined) {
      throw invalid(`line ${index + 1} is not a header: write each header as "Name: value"`);
    }
    if (!/^[ -~]+$/.test(value)) {
      throw invalid(`line ${index + 1} has an empty value or a character that is not printable ASCII`);
    }
    if (RESERVED_HEADERS.includes(name.toLowerCase())) {
      throw invalid(`line ${index + 1}: the header ${name} cannot be set`);
    }
    if (headers.has(name.toLowerCase())) {
      throw invalid(`line ${index + 1} repeats a header: put all of its values on one line`);
    }
    headers.set(name.toLowerCase(), [name, value]);
  }
  return headers.size === 0 ? undefined : Object.fromEntries(headers.values());
}

/** The certificates of a PEM file, without anything around them; undefined for an empty file. @param {string} text */
export function parseCertificates(text) {
  if (text === '') {
    return undefined;
  }
  checkSize(text, MAX_CA_BYTES);
  if (text.includes('PRIVATE KEY-----')) {
    throw invalid('the file contains a private key: pass only the certificate of the CA');
  }
  const bodies = [...text.matchAll(/-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----/g)].map(([, body]) => body);
  if (bodies.length === 0) {
    throw invalid('the file contains no PEM certificate: convert a DER file with "openssl x509 -inform der -in FILE"');
  }
  return bodies.map((body, index) => {
    const base64 = body.replace(/\s/g, '');
    if (!isDerSequence(base64)) {
      throw invalid(`certificate ${index + 1} in the file is damaged: check it with "openssl x509 -in FILE"`);
    }
    return `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
  }).join('');
}

/** Detects lost lines. Node ignores a damaged CA, and would only report that the receiver is not trusted. @param {string} base64 */
function isDerSequence(base64) {
  if (base64.length % 4 !== 0 || !/^[a-z\d+/]+={0,2}$/i.test(base64)) {
    return false;
  }
  const der = Buffer.from(base64, 'base64');
  const length = der[1] === 0x82 ? 4 + der[2] * 256 + der[3] : 3 + der[2];
  return der[0] === 0x30 && der.length === length;
}

/** @param {string} text @param {number} limit */
function checkSize(text, limit) {
  if (Buffer.byteLength(text) > limit) {
    throw new CommandError('E2BIG', `the file is larger than ${limit} bytes`);
  }
}

/** @param {string} message */
const invalid = (message) => new CommandError('EINVAL', message);
