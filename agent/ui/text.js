// SPDX-License-Identifier: MPL-2.0
// Texts that were written for a terminal: the agent's messages, and the output of tasks. The result is always
// text nodes within fixed elements, never markup from the text.
import m from 'mithril';

// In this order: a control sequence with its parameters and final letter, which a stream may have cut off; a
// string such as a window's title; another escape sequence; a control character other than tab and line feed.
const kControl =  // eslint-disable-next-line no-control-regex
    /\x1b\[([0-?]*)[ -/]*([@-~]|$)|\x1b\][^\x07\x1b\n]*|\x1b[ -/]*[0-~]?|[\x00-\x08\x0b-\x1f\x7f]/g;
// By their number. Black and white get the colour of the text, so that they are legible in both themes.
const kColours = ['', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', ''];

function restyle(style, parameters) {
  const codes = parameters.split(';').map((code) => parseInt(code, 10) || 0);
  for (let i = 0; i < codes.length; ++i) {
    const code = codes[i];
    if ([0, 1, 22].includes(code)) style.bold = code === 1;
    if ([0, 38, 39].includes(code)) style.colour = '';
    if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) style.colour = kColours[code % 10];
    // The numbers of a palette's or an RGB colour are no codes.
    if ((code === 38 || code === 48) && !parameters.includes(':')) i += codes[i + 1] === 5 ? 2 : 4;
  }
}

// Output with its basic colours, and without other control sequences.
export function coloured(text) {
  const out = [], style = {colour: '', bold: false};
  let from = 0;
  const add = (piece) => {
    const names = [style.colour, style.bold && 'bold'].filter(Boolean).join(' ');
    if (piece) out.push(names ? m('span', {class: names}, piece) : piece);
  };
  for (const {0: whole, 1: parameters, 2: letter, index} of text.matchAll(kControl)) {
    add(text.slice(from, index));
    from = index + whole.length;
    if (letter === 'm') restyle(style, parameters);
  }
  add(text.slice(from));
  return out;
}

export const colourless = (text) => text.replace(kControl, '');

// The API nests "2 errors occurred:" with a line for each. This makes one line of each error, with its place.
function flattened(text) {
  if (!/\d+ errors? occurred:/.test(text)) return text;
  const out = [], open = [];
  for (const line of text.split('\n').filter((one) => one.trim())) {
    const item = line.replace(/^\s*\* /, '');
    if (item !== line) {
      while (open.at(-1)?.left === 0) open.pop();
      if (open.length) --open.at(-1).left;
    }
    const [heading, place, n] = /^(.*?)(?: validation failed)?:? ?(\d+) errors? occurred:$/.exec(item) || [];
    if (heading)
      open.push({place, left: Number(n)});
    else
      out.push([...(item === line ? [] : open.map((one) => one.place)), item].filter(Boolean).join(': '));
  }
  return out.join('\n');
}

// Code is in backticks, or it is a command after a colon. That ends with its clause, but not within a word
// that is quoted for the shell.
const kCode = /`([^`\n]+)`|(: )((?:sudo )?nomad (?:'[^']*'|\\'|(?![.,;] )[^'`\n])+)/g;

// A message of the agent, with its commands as code.
export function prose(said) {
  const text = flattened(colourless(said || '')), out = [];
  let from = 0;
  for (const {0: whole, 1: quoted, 2: colon = '', 3: command, index} of text.matchAll(kCode)) {
    out.push(text.slice(from, index) + colon, m('code', quoted || command));
    from = index + whole.length;
  }
  return from ? [...out, text.slice(from)] : text;
}
