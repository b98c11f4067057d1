// SPDX-License-Identifier: MPL-2.0
// `make types`: node check.mjs TSC DECLARATIONS, from the root of the repository (README.md).
// tsc reads a copy of the scripts, in which each untyped one is replaced by the names that it exports.
import {execFileSync, spawnSync} from 'node:child_process';
import {existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join, resolve} from 'node:path';

const kCopy = 'build/types';
const kList = 'tests/lint/untyped.txt';
const kCorrect = 'tests/web/types/correct.js';
const kMisspelt = 'tests/web/types/misspelt.js';
const [tsc, declarations] = process.argv.slice(2).map((path) => resolve(path));

const read = (path) => readFileSync(path, 'utf8');
function put(path, text) {
  mkdirSync(dirname(join(kCopy, path)), {recursive: true});
  writeFileSync(join(kCopy, path), text);
}

// What tsc infers without annotations refuses correct calls, so each export is `any`.
function putExportsOf(scripts) {
  const folder = join(kCopy, 'exports'), found = join(folder, 'found.json');
  execFileSync(
      'esbuild',
      [...scripts, '--format=esm', '--log-level=error', `--outdir=${folder}`, `--metafile=${found}`]);
  for (const {entryPoint, exports} of Object.values(JSON.parse(read(found)).outputs)) {
    const lines =
        exports.map((name, i) => `declare const _${i}: any; type _${i} = any; export {_${i} as ${name}};\n`);
    put(entryPoint.replace(/\.js$/, '.d.ts'), lines.join('') + 'export {};\n');
  }
  rmSync(folder, {recursive: true});
}

const listed = read(kList).split('\n').filter((line) => line && !line.startsWith('#'));
const typed =
    [...globSync('agent/ui/**/*.{js,mjs}').filter((path) => !listed.includes(path)).sort(), kCorrect];

rmSync(kCopy, {recursive: true, force: true});
for (const path of [...typed, kMisspelt]) put(path, read(path));
put('tsconfig.json', read('tests/web/types/tsconfig.json'));
// Not a .d.ts: skipLibCheck, which the types of Mithril 1.1 need, would leave that unchecked.
put('api.ts', read(declarations));
putExportsOf(listed.filter(existsSync));

const run = spawnSync(tsc, [], {cwd: kCopy, encoding: 'utf8', maxBuffer: Infinity});
if (run.error) throw run.error;
// An error begins with its file, and goes on in indented lines.
const errors = (run.stdout + run.stderr).split(/\n(?=\S)/).map((text) => text.trim()).filter(Boolean);
const errorsIn = (path) => errors.filter((text) => text.startsWith(`${path}(`));

const counts = {
  passed: 0,
  failed: 0
};
function report(name, faults) {
  if (faults.length > 0) console.log(`${faults.join('\n')}\nfailed: ${name}`);
  ++counts[faults.length > 0 ? 'failed' : 'passed'];
}
for (const path of typed) report(`the types of ${path}`, errorsIn(path));
const noticed = errorsIn(kMisspelt).some((text) => /Property 'TaskGropus' does not exist/.test(text));
report(
    'a misspelt member is found',
    noticed ? [] : ['tsc has not checked the types; a syntax error keeps it from that']);
const ofScripts = [...typed, kMisspelt].flatMap(errorsIn);
report('the declarations and options', errors.filter((text) => !ofScripts.includes(text)));
report(
    kList,
    listed.filter((path) => !existsSync(path)).map((path) => `${path} does not exist; remove its line`));

console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed > 0 ? 1 : 0;
