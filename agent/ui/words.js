// SPDX-License-Identifier: MPL-2.0
// Times, sizes and reasons in words.
export const count = (n, one, many = one + 's') => `${n.toLocaleString('en')} ${n === 1 ? one : many}`;
export const short = (id) => (id || '').slice(0, 8);
export const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

export const percent = (part) => `${Math.round(100 * part)} %`;
export const mhz = (n) => `${Math.round(n).toLocaleString('en')} MHz`;
export function size(mb) {
  if (mb > 0 && mb < 10) return `${mb.toLocaleString('en', {maximumFractionDigits: 1})} MB`;
  return mb >= 10240 ? `${Math.round(mb / 1024).toLocaleString('en')} GB` :
                       `${Math.round(mb).toLocaleString('en')} MB`;
}
export const bytes = (n) =>
    (n < 2 ** 20 ? `${Math.ceil(n / 1024).toLocaleString('en')} KB` : size(n / 2 ** 20));

// The API writes times as nanoseconds or as text; "0001-..." stands for never.
function moment(time) {
  const at = typeof time === 'number' ? new Date(time / 1e6) : new Date(time);
  return !time || Number.isNaN(+at) || at.getFullYear() < 1971 ? null : at;
}
const two = (n) => String(n).padStart(2, '0');
// In the reader's time zone.
export function clock(time) {
  const at = moment(time);
  return at ? [at.getHours(), at.getMinutes(), at.getSeconds()].map(two).join(':') : '';
}
export function dated(time) {
  const at = moment(time);
  return at ? `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${clock(time)}` : '';
}
// Of a duration as the API writes it: "1m2.5s".
export const secondsIn = (text) => Math.round(
    sum([...text.matchAll(/([\d.]+)(h|m|s)(?!s)/g)].map(([, n, unit]) => n * {h: 3600, m: 60, s: 1}[unit])));
// As a job file has it: "1m30s".
export function duration(nanoseconds) {
  if (nanoseconds % 1e9 && nanoseconds < 1e9) return `${nanoseconds / 1e6}ms`;
  const parts = {
    h: Math.floor(nanoseconds / 3600e9),
    m: Math.floor(nanoseconds / 60e9) % 60,
    s: nanoseconds % 60e9 / 1e9
  };
  return Object.entries(parts).map(([unit, n]) => (n ? n + unit : '')).join('') || '0s';
}
export function ago(time) {
  const at = moment(time);
  if (!at) return 'never';
  const seconds = Math.round((Date.now() - at) / 1000);
  const text = span(Math.abs(seconds));
  return seconds < 0 ? `in ${text}` : `${text} ago`;
}
// Empty if the beginning is not known.
export const lasted = (since) =>
    (moment(since) ? span(Math.max(0, Math.round((Date.now() - moment(since)) / 1000))) : '');
export function span(seconds) {
  for (const [unit, length] of [['d', 86400], ['h', 3600], ['min', 60]])
    if (seconds >= 2 * length) return `${Math.floor(seconds / length)} ${unit}`;
  return `${seconds} s`;
}

// Of a problem: "disk full".
export const causeName = (problem) => problem.Cause?.replaceAll('_', ' ') || problem.Severity;

const kResources = {
  memory: 'too little memory left',
  cpu: 'too little CPU left',
  cores: 'too few free CPU cores',
  disk: 'too little disk left',
  'reserved port collision': 'a port that is taken',
};
const nodes = (n) => count(n, 'node');

// Why a group's allocations were not placed: one reason a line, from the scheduler's figures.
export function obstacles(metric) {
  const out = [];
  if (!metric.NodesEvaluated) out.push('No ready node in the job\'s datacenters and node pool.');
  const add = (reasons, say) => {
    for (const [reason, n] of Object.entries(reasons || {})) out.push(`${nodes(n)}: ${say(reason)}.`);
  };
  add(metric.ConstraintFiltered, (reason) => `not allowed by constraint "${reason}"`);
  add(metric.DimensionExhausted, (reason) => kResources[reason] || `exhausted: ${reason}`);
  if (!metric.ConstraintFiltered) add(metric.ClassFiltered, (name) => `nodes of class "${name}" do not fit`);
  for (const quota of metric.QuotaExhausted || []) out.push(`Quota reached: ${quota}.`);
  if (!out.length) out.push(`None of ${nodes(metric.NodesEvaluated)} fits.`);
  return out;
}

// Text travels as base64 of its UTF-8.
export const toBase64 = (text) =>
    btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

export const hostPort = (host, port) => `${host.includes(':') ? `[${host}]` : host}:${port}`;

// A command line: words with other characters than these are quoted for the shell.
export const command = (...words) =>
    words.filter(Boolean)
        .map(
            (word) =>
                (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${String(word).replaceAll('\'', '\'\\\'\'')}'`))
        .join(' ');
// The flag of commands for an object that is not in the default namespace.
export const inNamespace = (name) => (name && name !== 'default' ? `-namespace=${name}` : '');

// The release of an agent. Releases 0.1 and 0.2 announce only the version of Nomad that they follow.
export const releaseOf = (release, version) => release || (version === '0.1.2' ? '0.1' : '0.2');
