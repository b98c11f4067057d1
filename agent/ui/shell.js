// SPDX-License-Identifier: MPL-2.0
// A command in a task, with a terminal. It ends with the page.
import m from 'mithril';
import {Terminal} from 'xterm';

import {address, token} from './api.js';
import {inShell} from './parts.js';
import {command, short, toBase64} from './words.js';

const kHeartbeat = 10000;
const kLetter = {
  fontFamily: 'ui-monospace, monospace',
  fontSize: 14
};

const fromBase64 = (data) => Uint8Array.from(atob(data), (c) => c.charCodeAt(0));

// How many letters the element has room for.
function sizeOf(dom) {
  const pen = document.createElement('canvas').getContext('2d');
  pen.font = `${kLetter.fontSize}px ${kLetter.fontFamily}`;
  const width = pen.measureText('W').width, height = kLetter.fontSize * 1.25;
  return [
    Math.max(20, Math.floor(dom.clientWidth / width) - 2), Math.max(8, Math.floor(dom.clientHeight / height))
  ];
}

// xterm.js 5 writes its colours and cell sizes into <style> elements, which the page's content security
// policy refuses. While it opens, it gets elements that pass their text to constructed style sheets instead.
// Returns these sheets.
function openTerminal(terminal, dom) {
  const create = document.createElement.bind(document), sheets = [];
  document.createElement = (tag) => {
    if (tag !== 'style') return create(tag);
    const sheet = new CSSStyleSheet();
    sheets.push(sheet);
    return Object.defineProperty(create('template'), 'textContent', {set: (text) => sheet.replaceSync(text)});
  };
  try {
    terminal.open(dom);
  } finally {
    delete document.createElement;
  }
  document.adoptedStyleSheets.push(...sheets);
  return sheets;
}

// One run of a command. ended(why) is called once.
class Session {
  constructor(dom, {alloc, task, words}, ended) {
    const [cols, rows] = sizeOf(dom);
    this.terminal =
        new Terminal({...kLetter, cols, rows, screenReaderMode: true, theme: {background: '#10151a'}});
    this.sheets = openTerminal(this.terminal, dom);
    this.terminal.focus();
    dom.scrollIntoView({block: 'nearest'});
    // Debian 12 has xterm.js 3, and Debian 13 has 5.
    const typed = (text) => this.send({stdin: {data: toBase64(text)}});
    if (this.terminal.onData)
      this.terminal.onData(typed);
    else
      this.terminal.on('data', typed);
    this.ended = ended;
    const place = address`/v1/client/allocation/${alloc}/exec?task=${task}&command=${JSON.stringify(words)}`;
    this.socket =
        new WebSocket(`${location.origin.replace(/^http/, 'ws')}${place}&tty=true&ws_handshake=true`);
    this.early = [];
    this.socket.onopen = () => {
      this.send({version: 1, auth_token: token.get()});
      this.send({tty_size: {width: cols, height: rows}});
      this.early.splice(0).forEach((message) => this.send(message));
      this.beat = setInterval(() => this.send({}), kHeartbeat);
    };
    this.decoder = new TextDecoder();
    this.socket.onmessage = ({data}) => this.hear(JSON.parse(data));
    this.socket.onclose = ({reason}) => this.end(reason || 'The connection has ended.');
    this.fit = new ResizeObserver(() => this.resize(dom));
    this.fit.observe(dom);
  }

  // Input typed before the connection is open is sent once it is.
  send(message) {
    if (this.socket.readyState === WebSocket.CONNECTING) this.early.push(message);
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message));
  }
  hear({stdout, stderr, exited, result}) {
    for (const {data} of [stdout || {}, stderr || {}])
      if (data) this.terminal.write(this.decoder.decode(fromBase64(data), {stream: true}));
    if (exited) this.end(`It ended with exit code ${result?.exit_code || 0}.`);
  }
  resize(dom) {
    if (!dom.clientWidth) return;  // another tab of the page is shown
    const [cols, rows] = sizeOf(dom);
    if (cols === this.terminal.cols && rows === this.terminal.rows) return;
    this.terminal.resize(cols, rows);
    this.send({tty_size: {width: cols, height: rows}});
  }
  end(why) {
    if (this.over) return;
    this.over = true;
    clearInterval(this.beat);
    this.fit.disconnect();
    this.socket.close();
    if (this.terminal.setOption)
      this.terminal.setOption('disableStdin', true);
    else
      this.terminal.options.disableStdin = true;
    this.ended(why);
  }
  stop() {
    this.ended = () => {};
    this.end();
    this.terminal.dispose();
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((sheet) => !this.sheets.includes(sheet));
  }
}

export const Shell = {
  oninit: ({state, attrs: {tasks}}) => Object.assign(state, {task: tasks[0], line: '/bin/sh'}),
  onremove: ({state}) => state.session?.stop(),
  view({state, attrs: {alloc, tasks}}) {
    const words = state.line.split(/\s+/).filter(Boolean);
    const begin = (event) => {
      event.preventDefault();
      state.session?.stop();
      const dom = event.target.parentElement.querySelector('.terminal-place');
      dom.classList.add('open');  // now, because the terminal measures its room
      Object.assign(state, {running: true, why: ''});
      state.session = new Session(dom, {alloc, task: state.task, words}, (why) => {
        Object.assign(state, {running: false, why});
        m.redraw();
      });
    };
    // Tab belongs to the shell, so this is the keyboard's way out.
    const leave = (event) => {
      if (event.key !== 'Tab' || !event.shiftKey) return;
      event.preventDefault();
      event.stopPropagation();
      event.currentTarget.parentElement.querySelector('input').focus();
    };
    const option = (task) => m('option', {value: task}, task);
    return m('.shell-page', [
      m('form.buttons', {onsubmit: begin},
        [
          m('label', ['Task ', m('select', {value: state.task, onchange: ({target}) => (state.task = target.value)},
                                 tasks.map(option))]),
          m('label', ['Command ', m('input', {
                        required: true,
                        spellcheck: false,
                        value: state.line,
                        oninput: ({target}) => (state.line = target.value),
                      })]),
          m('button', {disabled: state.running}, 'Open a shell'),
          m('span.none', {role: 'status'}, state.running ? 'Shift+Tab leaves the terminal.' : state.why),
        ]),
      m('.terminal-place', {class: state.session ? 'open' : '', oncreate: ({dom}) => dom.addEventListener('keydown', leave, true)}),
      inShell(command('nomad', 'alloc', 'exec', '-task', state.task, short(alloc), ...words)),
    ]);
  },
};
