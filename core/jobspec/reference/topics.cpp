// SPDX-License-Identifier: MPL-2.0
// The parts of the reference that are not blocks of the decoders.
#include "core/jobspec/reference/texts.h"

namespace core::jobspec::reference {
namespace {

constexpr Example kSyntaxExample{Place::group, R"(
network {
  dynamic "port" {
    for_each = { http = 80, https = 443 }
    labels   = [port.key]

    content {
      static = port.value
    }
  }
}
)"};

constexpr Example kConfigExample{Place::group, R"(
network {
  port "http" {
    to = 80
  }
}

task "web" {
  driver = "docker"

  config {
    image   = "nginx:1.27"
    ports   = ["http"]
    volumes = ["local/site:/usr/share/nginx/html:ro"]
  }
}

task "clock" {
  driver = "exec"

  config {
    command = "/bin/sh"
    args    = ["-c", "while sleep 60; do date; done"]
  }
}
)"};

constexpr Example kInterpolationExample{Place::task, R"(
env {
  # The node replaces these when the task starts.
  LISTEN = "0.0.0.0:${NOMAD_PORT_http}"
  RACK   = "${meta.rack}"

  # The command that reads the file computes this.
  STAGE = "${upper("test")}"
}
)"};

}  // namespace

std::span<const TopicText> topics() {
  static const TopicText kTopics[] = {
      {"syntax",
       "A job file is HCL. A key is written `name = value`, and a block `name { ... }` or `name \"label\" { "
       "... }`. A comment begins with `#` or `//`. An unknown key is an error; `\"?\" = 1` in a block makes "
       "`nomad job validate` list the keys that the block allows.\n\nA value may be an expression with "
       "[variables](#variable), arithmetic, `condition ? yes : no`, `for` and [functions](#functions). A "
       "`dynamic` block generates one block for each element of `for_each`. The tables use these types:",
       kSyntaxExample,
       "type",
       {{"text", "`\"web\"`, or several lines between `<<-EOT` and `EOT`."},
        {"number", "A whole number: `3`."},
        {"boolean", "`true` or `false`."},
        {"duration",
         "Numbers with units in quotes: `\"500ms\"`, `\"30s\"`, `\"1h30m\"`. A number without a unit counts "
         "nanoseconds."},
        {"list", "`[\"a\", \"b\"]`."},
        {"map",
         "Names of your choice with their values: `meta { team = \"shop\" }` or `meta = { team = \"shop\" "
         "}`."},
        {"expression", "An expression of any type."},
        {"any", "Any value or block."}}},
      {"config",
       "The `config` block of a task has the options of the task's driver. The table has all options of "
       "`exec` "
       "and `raw_exec`, and the most common ones of containers (`docker`, `podman`, `oci`). "
       "[Drivers](drivers.md) lists the other options of containers, and those of `java` and `qemu`.",
       kConfigExample,
       "option",
       {{"image", "Containers: the image, as `[registry/]name[:tag]`; required."},
        {"ports", "Containers: the labels of the group's ports that are published."},
        {"volumes",
         "Containers: a list of mounts, as `\"source:target[:ro]\"`; a relative source is in the task's "
         "directory."},
        {"entrypoint", "Containers: a list that replaces the image's entrypoint; `[]` removes it."},
        {"auth", "Containers: a block with the `username` and `password` for the registry."},
        {"command", "The program; required for `exec` and `raw_exec`."},
        {"args", "The list of the program's arguments. No shell reads them."},
        {"work_dir",
         "The absolute path of the working directory; by default the image's, or the task's directory."},
        {"cap_add",
         "Not for `raw_exec`: a list of capabilities to add, which the node's `allow_caps` must allow."},
        {"cap_drop", "Not for `raw_exec`: a list of capabilities to remove."},
        {"pid_mode",
         "Not for `raw_exec`: `\"host\"` shares the node's process namespace, if the node allows it."},
        {"ipc_mode",
         "Not for `raw_exec`: `\"host\"` shares the node's IPC namespace, if the node allows it."},
        {"oom_score_adj",
         "Not for `exec`: up to 1000; the kernel kills a task with a higher value sooner when memory is "
         "short."}}},
      {"interpolation",
       "`${...}` in a text is replaced in up to three steps. The command that reads the file evaluates "
       "variables, locals and functions. The scheduler replaces node attributes in `constraint`, `affinity` "
       "and `spread`. The node replaces the remaining names in `config`, `env`, `meta`, `service`, "
       "`artifact` "
       "and the paths of `template`. A name that the node does not know stays as it is written.\n\nFunctions "
       "and conditions cannot use a value of the later steps; use a `template` for that.",
       kInterpolationExample,
       "form",
       {{"${var.NAME}", "A [variable](#variable) of the job file."},
        {"${local.NAME}", "A [local value](#locals) of the job file."},
        {"${node.NAME}",
         "A [property of the node](#attributes); likewise `${attr.NAME}` and `${meta.NAME}`."},
        {"${NAME}", "A variable of the [task's environment](#environment), such as `${NOMAD_PORT_http}`."},
        {"${env[\"NAME\"]}", "The same, for a name with other characters than letters, digits and `_`."},
        {"${secret.LABEL.ITEM}", "An item of a [secret](#secret) block."},
        {"$${",
         "The text `${`, which the first step leaves alone; a shell's `${1:-x}` is written `$${1:-x}`. The "
         "node still replaces the names that it knows, such as `$${HOME}`."}}},
      {"attributes",
       "Node attributes describe a node to constraints, affinities, spreads and tasks. `nomad node status "
       "-verbose NODE` prints all attributes and metadata of a node. The table has the common ones.",
       {},
       "attribute",
       {{"${node.unique.id}", "The id of the node."},
        {"${node.unique.name}", "The name of the node."},
        {"${node.datacenter}", "The datacenter of the node."},
        {"${node.pool}", "The node pool of the node."},
        {"${node.class}", "The `node_class` in the client's configuration."},
        {"${node.region}", "The region; only for tasks, not for the scheduler."},
        {"${meta.KEY}", "Metadata from the client's configuration or from `nomad node meta apply`."},
        {"${attr.cpu.arch}", "The processor's architecture, such as `amd64` or `arm64`."},
        {"${attr.cpu.numcores}", "The number of CPU cores."},
        {"${attr.cpu.totalcompute}", "The capacity of all cores in MHz."},
        {"${attr.memory.totalbytes}", "The memory in bytes."},
        {"${attr.kernel.name}", "`linux`."},
        {"${attr.kernel.version}", "The release of the kernel."},
        {"${attr.os.name}", "The distribution, such as `debian`."},
        {"${attr.os.version}", "The version of the distribution."},
        {"${attr.unique.hostname}", "The host name."},
        {"${attr.unique.network.ip-address}", "The node's default IP address."},
        {"${attr.unique.storage.bytesfree}", "The free disk space in bytes."},
        {"${attr.nomad.version}", "The Nomad version that the agent reports."},
        {"${attr.driver.exec}", "`1` if the driver works on the node; likewise for the other drivers."}}},
      {"operators",
       "The `operator` of a `constraint` or an `affinity` compares its `attribute` with its `value`.",
       {},
       "operator",
       {{"=", "Both sides exist and are equal; also written `==` or `is`."},
        {"!=", "The sides differ, or the attribute is missing; also written `not`."},
        {"<", "The attribute is less: as a number if both sides are numbers, otherwise by characters."},
        {"<=", "The attribute is less or equal."},
        {">", "The attribute is greater."},
        {">=", "The attribute is greater or equal."},
        {"regexp", "The regular expression (RE2) in `value` matches a part of the attribute."},
        {"version",
         "The attribute is a version within all ranges of `value`, such as `\">= 1.2, < 2\"` or `\"~> "
         "1.2\"`."},
        {"semver", "Like `version`, but with the ordered pre-releases of SemVer 2, and without `~>`."},
        {"set_contains", "The attribute, a list with commas, has all items of the list in `value`."},
        {"set_contains_all", "The same as `set_contains`."},
        {"set_contains_any", "The attribute has at least one item of the list in `value`."},
        {"is_set", "The attribute exists; takes no `value`."},
        {"is_not_set", "The attribute does not exist; takes no `value`."},
        {"distinct_hosts",
         "The node has no other allocation of the job, or of the group that has the constraint."},
        {"distinct_property",
         "Fewer than `value` allocations, by default one, run on nodes with the same value of the "
         "attribute."}}},
      {"environment",
       "Every task gets these environment variables, as far as they apply to it. Its `env` block and its "
       "templates with `env = true` add variables, and override these. `<label>` is the label of a port, "
       "with "
       "`_` for `-`.",
       {},
       "variable",
       {{"NOMAD_TASK_DIR", "The task's own directory, `local`."},
        {"NOMAD_SECRETS_DIR", "The task's directory for secrets, `secrets`."},
        {"NOMAD_ALLOC_DIR", "The directory that the tasks of the group share, `alloc`."},
        {"NOMAD_PORT_<label>", "The port on which the task must listen."},
        {"NOMAD_ADDR_<label>", "The node's IP address and port, at which others reach the task."},
        {"NOMAD_IP_<label>", "The IP address of that."},
        {"NOMAD_IPv4_<label>", "The same, if it is an IPv4 address."},
        {"NOMAD_IPv6_<label>", "The same, if it is an IPv6 address."},
        {"NOMAD_HOST_PORT_<label>", "The port on the node."},
        {"NOMAD_PORTS_COUNT_<label>", "The `count` of a range, whose first port the other variables name."},
        {"NOMAD_HOST_IP_<label>", "The same as `NOMAD_IP_<label>`, for ports of the group."},
        {"NOMAD_HOST_ADDR_<label>", "The same as `NOMAD_ADDR_<label>`, for ports of the group."},
        {"NOMAD_ALLOC_PORT_<label>", "The port inside the group's network."},
        {"NOMAD_ALLOC_IP_<label>", "The IP address inside the group's own network."},
        {"NOMAD_ALLOC_ADDR_<label>", "That IP address and port."},
        {"NOMAD_ALLOC_INTERFACE_<label>", "The interface of the group's own network."},
        {"NOMAD_IP", "The IP address of a `network` in the task's `resources`."},
        {"NOMAD_UPSTREAM_ADDR_<name>", "The local IP address and port of an upstream in the service mesh."},
        {"NOMAD_UPSTREAM_IP_<name>", "The IP address of that."},
        {"NOMAD_UPSTREAM_PORT_<name>", "The port of that."},
        {"NOMAD_ALLOC_ID", "The id of the allocation."},
        {"NOMAD_SHORT_ALLOC_ID", "The first 8 characters of that id."},
        {"NOMAD_ALLOC_NAME", "The name of the allocation, such as `web.site[0]`."},
        {"NOMAD_ALLOC_INDEX", "The number in that name, from 0 to `count` - 1."},
        {"NOMAD_TASK_NAME", "The name of the task."},
        {"NOMAD_GROUP_NAME", "The name of the group."},
        {"NOMAD_JOB_ID", "The id of the job."},
        {"NOMAD_JOB_NAME", "The name of the job."},
        {"NOMAD_JOB_PARENT_ID", "The id of the periodic or parameterized job that launched this job."},
        {"NOMAD_NAMESPACE", "The namespace of the job."},
        {"NOMAD_DC", "The datacenter of the node."},
        {"NOMAD_REGION", "The region of the node."},
        {"NOMAD_META_<key>", "The `meta` of the job, group and task; each key as written and in capitals."},
        {"NOMAD_CPU_LIMIT", "The task's `cpu` in MHz."},
        {"NOMAD_CPU_CORES", "The task's own cores, such as `2-3`."},
        {"NOMAD_MEMORY_LIMIT", "The task's `memory` in MiB."},
        {"NOMAD_MEMORY_MAX_LIMIT", "The task's `memory_max` in MiB."},
        {"NVIDIA_VISIBLE_DEVICES", "The ids of the task's graphics cards."},
        {"NOMAD_TOKEN", "The token of the default `identity`, with `env = true`."},
        {"NOMAD_TOKEN_<name>", "The token of another `identity`, with `env = true`."},
        {"NOMAD_UNIX_ADDR", "The socket of the HTTP API for tasks, if an `identity` has `env = true`."},
        {"VAULT_TOKEN", "The token of a task with a `vault` block."},
        {"CONSUL_TOKEN", "The token of a task with a `consul` block; also in `CONSUL_HTTP_TOKEN`."}}},
  };
  return kTopics;
}

}  // namespace core::jobspec::reference
