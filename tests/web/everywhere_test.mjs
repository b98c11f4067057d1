// SPDX-License-Identifier: MPL-2.0
// What holds for all pages. With $PICTURES, a folder, also takes pictures of each at three widths, light and
// dark.
import assert from 'node:assert/strict';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';

const kScreens = [[375, 1400], [1280, 1000], [3840, 2160]];
const kOperated =
    ['button', 'link', 'textbox', 'searchbox', 'combobox', 'spinbutton', 'progressbar', 'image', 'table'];

// Runs in the page: the texts that stand out from their ground by less than WCAG's level AA asks.
function faintTexts() {
  const channels = (colour) => colour.match(/[\d.]+/g).map(Number);
  const linear = (c) => (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
  const light = (colour) => [0.2126, 0.7152, 0.0722].reduce(
      (all, weight, i) => all + weight * linear(channels(colour)[i] / 255), 0.05);
  const ground = (one) => {
    const colour = getComputedStyle(one).backgroundColor;
    return channels(colour)[3] === 0 ? ground(one.parentElement) : colour;
  };
  const hasText =
      (one) => [...one.childNodes].some((child) => child.nodeType === Node.TEXT_NODE && child.data.trim());
  const faint = (one) => {
    const both = [light(getComputedStyle(one).color), light(ground(one))];
    return Math.max(...both) / Math.min(...both) < 4.5;
  };
  return [...document.querySelectorAll('#frame :not(:disabled)')]
      .filter((one) => hasText(one) && faint(one))
      .map((one) => one.textContent);
}

// Runs in the page.
function dialogFits() {
  const frame = document.querySelector('dialog')?.getBoundingClientRect();
  return [...document.querySelectorAll('dialog form > *')]
      .map((one) => one.getBoundingClientRect())
      .every(({left, right}) => left >= frame.left && right <= frame.right);
}

// The roles of what a screen reader would offer without a name.
async function unnamed(tab) {
  const {nodes} = await tab.send('Accessibility.getFullAXTree');
  return nodes.filter((one) => !one.ignored && kOperated.includes(one.role?.value) && !one.name?.value.trim())
      .map((one) => one.role.value);
}

export async function lookAt(tab, name) {
  assert.deepEqual(await unnamed(tab), [], `${name} lacks labels`);
  for (const dark of [false, true]) {
    for (const [width, height] of process.env.PICTURES || !dark ? kScreens : [kScreens[0]]) {
      await tab.size(width, process.env.PICTURES ? height : 200, dark);  // pixels take time
      await tab.until(`innerWidth === ${width} && document.documentElement.scrollWidth <= ${width}`);
      assert.ok(await tab.value(`(${dialogFits})()`), `the dialog of ${name} is cut off`);
      if (process.env.PICTURES)
        writeFileSync(
            join(process.env.PICTURES, `${name}-${width}-${dark ? 'dark' : 'light'}.png`),
            await tab.picture());
    }
    assert.deepEqual(await tab.value(`(${faintTexts})()`), [], `${name} lacks contrast`);
  }
}

// Presses Tab until the focus is on what has this text.
async function tabTo(tab, text) {
  for (let presses = 0; presses < 40; ++presses) {
    if (await tab.value('document.activeElement.innerText.trim()') === text) return;
    await tab.key('Tab');
  }
  assert.fail(`the keyboard does not reach ${text}`);
}

export default {
  async 'the keyboard alone finds a job, opens a dialog, and is where it was afterwards'({tab, url}) {
    await tab.open(`${url}/ui/servers`);
    await tab.shows('leader');
    await tab.keys('/steady\r');
    await tab.shows('Search for “steady”');
    await tabTo(tab, 'steady');
    await tab.key('Enter');
    await tab.shows('1 of 1');
    await tabTo(tab, 'Stop');
    await tab.key('Enter');
    await tab.shows('nomad job stop steady');
    await tabTo(tab, 'Cancel');
    await tab.key('Enter');
    await tab.until('!document.querySelector("dialog") && document.activeElement.innerText === "Stop"');
  },

  async 'six entries of the navigation lead to all lists'({tab, url}) {
    await tab.open(`${url}/ui/`);
    const links = (selector) => `[...document.querySelectorAll("header ${selector}")]`;
    const entries = await tab.until(`${links('.entry > a')}.map(one => one.pathname).join(" ")`);
    assert.equal(entries.split(' ').length, 6);
    const reached = new Set(entries.split(' '));
    for (const path of entries.split(' ')) {
      await tab.click(`${links('.entry > a')}.find(one => one.pathname === "${path}")`);
      await tab.until(`${links('[aria-current=true]')}[0].pathname === "${path}"`);
      for (const below of await tab.value(`${links('.below a')}.map(one => one.pathname)`))
        reached.add(below);
    }
    const lists =
        'access-control alerts clients domains evaluations history images jobs procedures servers services storage variables';
    assert.deepEqual([...reached].sort(), ['', ...lists.split(' ')].map((name) => `/ui/${name}`));
  },

  async 'the pages are small, and run no script but their own'({tab, url}) {
    let bytes = 0;
    for (const name of ['', 'app.js', 'app.css', 'icon.svg']) {
      const answer = await fetch(`${url}/ui/${name}`);
      assert.equal(answer.headers.get('Content-Encoding'), 'gzip');
      bytes += gzipSync(Buffer.from(await answer.arrayBuffer())).length;
    }
    assert.ok(bytes <= 250000, `${bytes} bytes`);
    await tab.open(`${url}/ui/jobs`);
    await tab.shows('steady');
    const refused = await tab.value(`new Promise(done => {
      document.addEventListener("securitypolicyviolation", (event) => done(event.blockedURI));
      window.ran = () => done("it ran");
      document.body.append(Object.assign(document.createElement("script"), {text: "ran()"}));
    })`);
    assert.equal(refused, 'inline');
    tab.complaints = tab.complaints.filter((text) => !text.includes('Content Security Policy'));
  },

  async 'all pages fit their screens, have labels and contrast, name a command, and ask only their agent'(
      {tab, url, agent}) {
    const {ID: alloc, NodeID: node, EvalID: evaluation} = await agent.running('steady');
    // [address, a text that is there once the page is whole]
    const pages = {
      overview: ['', 'What would help'],
      jobs: ['jobs', 'steady'],
      job: ['jobs/web@default', 'Addresses'],
      logs: ['jobs/web@default?tab=logs', 'tick'],
      shell: ['jobs/web@default?tab=shell', 'Open a shell'],
      usage: ['jobs/web@default?tab=usage', 'Last '],
      versions: ['jobs/web@default?tab=versions', 'current'],
      blocked: ['jobs/huge', 'What would help'],
      run: ['jobs/run', 'Plan'],
      allocation: [`allocations/${alloc}`, 'MB reserved'],
      nodes: ['clients', 'ready'],
      node: [`clients/${node}`, 'In use now'],
      servers: ['servers', 'healthy'],
      services: ['services', 'front'],
      volumes: ['storage', 'CSI volumes'],
      domains: ['domains', 'nomad ingress enable'],
      images: ['images', 'No image was pushed.'],
      procedures: ['procedures', 'None.'],
      evaluations: ['evaluations', 'complete'],
      evaluation: [`evaluations/${evaluation}`, 'running'],
      variables: ['variables', 'Create a variable'],
      variable: ['variables/new', 'Add an item'],
      access: ['access-control', 'disabled'],
      history: ['history/steady@default', 'because job steady version 0 submitted'],
      search: ['search/site', 'Groups'],
    };
    for (const [name, [path, text]] of Object.entries(pages)) {
      await tab.open(`${url}/ui/${path}`);
      await tab.shows(text);
      await tab.shows('The same in a shell: nomad ');
      await lookAt(tab, name);
    }
    // The browser logs it when the agent says that access control is disabled.
    assert.deepEqual(tab.complaints.filter((text) => !text.includes('/v1/acl/')), []);
    assert.deepEqual(tab.requested.filter((address) => !address.startsWith(`${url}/`)), []);
  },
};
