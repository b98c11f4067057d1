// SPDX-License-Identifier: MPL-2.0
// The job files of the tests.
export const kBold = '<b>bold</b>';  // what users wrote is text

export const group =
    (name, {count = 1, memory = 20, command = 'while :; do echo tick; sleep 0.2; done', more = ''} = {}) => `
  group "${name}" {
    count = ${count}
    ${more}
    task "${name}" {
      driver = "raw_exec"
      config { command = "/bin/sh" args = ["-c", "${command}"] }
      resources { cpu = 20 memory = ${memory} }
    }
  }`;
export const job = (name, content) => `job "${name}" {\n  datacenters = ["dc1"]\n${content}\n}`;
export const kWeb = (count) => job('web', `
  update { canary = 1 min_healthy_time = "0s" }
  ${group('site', {
                    count,
                    command: `echo '${kBold}'; while :; do echo $((n=n+1)) tick; sleep 0.2; done`,
                    more: `
    network { port "http" {} }
    service { name = "front" port = "http" provider = "nomad" tags = ["${kBold}"] }`
                                   })}`);
