// SPDX-License-Identifier: MPL-2.0
// The `group` block, and the blocks that configure a group.
#include "core/jobspec/reference/texts.h"

namespace core::jobspec::reference {
namespace {

constexpr Example kGroupExample{Place::job, R"(
group "cache" {
  count          = 3
  shutdown_delay = "5s"

  task "redis" {
    driver = "docker"

    config {
      image = "redis:7"
    }
  }
}
)"};

constexpr Example kClusterExample{Place::group, R"(
network {
  mode = "cluster"

  # Open to other groups, but not on the node.
  port "sql" {
    to = 5432
  }

  allow {
    job   = "shop"
    ports = [5432]
  }

  segment "backend" {
    aliases = ["postgres"]
  }
}
)"};

constexpr Example kNetworkExample{Place::group, R"(
network {
  mode     = "bridge"
  hostname = "web"

  # Port 8080 of the node leads to port 80 in the group's network.
  port "http" {
    static = 8080
    to     = 80
  }

  # The scheduler chooses the port; tasks read it from NOMAD_PORT_metrics.
  port "metrics" {}

  dns {
    servers = ["10.0.0.2"]
  }

  cni {
    args = { vlan = "7" }
  }
}
)"};

constexpr Example kUpdateExample{Place::group, R"(
count = 4

update {
  max_parallel     = 2
  canary           = 1
  min_healthy_time = "30s"
  auto_promote     = true
  auto_revert      = true
}
)"};

constexpr Example kMigrateExample{Place::group, R"(
migrate {
  max_parallel = 2
  surge        = true
}
)"};

constexpr Example kRestartExample{Place::group, R"(
restart {
  attempts = 5
  interval = "10m"
  delay    = "30s"
  mode     = "delay"
}
)"};

constexpr Example kRescheduleExample{Place::group, R"(
reschedule {
  attempts       = 5
  interval       = "1h"
  delay          = "20s"
  delay_function = "constant"
}
)"};

constexpr Example kDisconnectExample{Place::group, R"(
disconnect {
  lost_after = "1h"
  reconcile  = "keep_original"
}
)"};

constexpr Example kEphemeralDiskExample{Place::group, R"(
ephemeral_disk {
  size    = 1000
  sticky  = true
  migrate = true
}
)"};

constexpr Example kBackupExample{Place::group, R"(
volume "data" {
  type   = "host"
  source = "shop-db"

  create {
    backup {
      every           = "6h"
      keep            = 28
      to              = "s3://backups/shop"
      command         = "pg_dump --clean --if-exists -U shop"
      restore_command = "psql -1 -v ON_ERROR_STOP=1 -U shop"
    }
  }
}
)"};

constexpr Example kStandbyExample{Place::group, R"(
volume "data" {
  type   = "host"
  source = "shop-db"

  create {
    standby {
      every    = "10s"
      failover = true
    }
    snapshots {
      keep  = "48h"
      every = "10s"
    }
  }
}
)"};

constexpr Example kVolumeExample{Place::group, R"(
volume "certs" {
  type      = "host"
  source    = "certificates"
  read_only = true
}

volume "data" {
  type            = "csi"
  source          = "database"
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"

  mount_options {
    fs_type     = "ext4"
    mount_flags = ["noatime"]
  }
}

task "postgres" {
  driver = "docker"

  config {
    image = "postgres:16"
  }

  volume_mount {
    volume      = "data"
    destination = "/var/lib/postgresql/data"
  }
}
)"};

constexpr Example kScalingExample{Place::group, R"(
scaling {
  min = 2
  max = 10

  policy {
    cooldown = "1m"
  }
}
)"};

}  // namespace

std::span<const BlockText> group_blocks() {
  static const BlockText kGroupBlocks[] = {
      {"group",
       "A group is a set of tasks that run together on one node, and share a network and a directory. Each "
       "running instance of a group is an allocation. A group needs at least one task.",
       kGroupExample,
       {{"name", "the label", "The name of the group, unique in the job."},
        {"count", "`1`",
         "The number of allocations; with a `scaling` block the default is its `min`, and a `system` job "
         "allows at most 1 for each node."},
        {"shutdown_delay", "`\"0s\"`",
         "The pause between deregistering the group's services and stopping its tasks."},
        {"max_run_duration", "no limit",
         "In a `batch` or `sysbatch` job, the allocation fails this long after its placement."},
        {"after", "", "The jobs that this group waits for, each as `\"JOB:complete\"` or `\"JOB:healthy\"`."},
        {"depends_on", "",
         "The groups of this job that this group waits for, each as `\"GROUP:started\"`, `\"GROUP:healthy\"` "
         "or `\"GROUP:complete\"`."},
        {"every_node", "`false`",
         "In a `service` job, the group runs on every suitable node, like that of a `system` job."},
        {"meta", "", "Metadata for the group's tasks; it overrides the job's."},
        {"max_client_disconnect", "", "The older name of `lost_after` in `disconnect`."},
        {"stop_after_client_disconnect", "", "The older name of `stop_on_client_after` in `disconnect`."},
        {"prevent_reschedule_on_lost", "`false`",
         "`true` is the older form of `replace = false` in `disconnect`."}}},
      {"network",
       "The network of a group, and its ports. Older jobs have this block in a task's `resources`, where "
       "`mode`, `hostname`, `dns` and `cni` have no effect.",
       kNetworkExample,
       {{"mode", "`\"host\"`",
         "`\"host\"` is the node's network; `\"bridge\"`, `\"none\"` and `\"cni/<name>\"` give the group a "
         "network of its own, and `\"cluster\"` an address in the [cluster network](task-networks.md). These "
         "need "
         "an agent that is root."},
        {"hostname", "", "The host name in the group's own network."},
        {"mbits", "`0`",
         "The bandwidth to reserve, in Mbit/s; the scheduler counts it, and nothing enforces it."},
        {"reserved_ports", "", "The older form of `port` blocks with `static`: a list of port numbers."},
        {"dynamic_ports", "", "The older form of `port` blocks without `static`: a list of labels."},
        {"device", "", "Accepted for older files; the scheduler chooses the device."},
        {"cidr", "", "Accepted for older files; the scheduler chooses the address."},
        {"ip", "", "Accepted for older files; the scheduler chooses the address."}}},
      {"port",
       "Reserves a port of the node. The label consists of letters, digits, `_` and `-`. Services, a "
       "container's `ports` and the [task's environment](#environment) name the port by its label.",
       kNetworkExample,
       {{"static", "a free port",
         "The port number on the node. A node on which the port is taken is excluded, also for a canary."},
        {"to", "the node's port",
         "The port inside the container or the group's network, to which the node's port is forwarded."},
        {"host_network", "`\"default\"`",
         "The name of a `host_network` in the client's configuration, on whose address the port is opened."},
        {"protocol", "both",
         "`\"tcp\"` or `\"udp\"`. The port is reserved and forwarded for that protocol only."},
        {"count", "`1`",
         "Makes the port the first of a range of this many consecutive ports, on the node and from `to`."},
        {"publish", "`false`",
         "With `mode = \"cluster\"`, opens a port without `static` on the node. Otherwise only other groups "
         "reach it."},
        {"host_ip", "",
         "With `mode = \"cluster\"`, the only IPv4 address of the node on which the port is published; "
         "`\"0.0.0.0\"` is all."},
        {"ignore_collision", "", "Has no effect, and causes a warning."}}},
      {"allow",
       "Admits groups of the cluster network. Blocks for the job's own namespace close the group to the rest "
       "of "
       "that namespace. See [who may connect](task-networks.md#who-may-connect).",
       kClusterExample,
       {{"namespace", "the job's", "The namespace of the groups; `\"*\"` is all."},
        {"job", "all; with a group, this job",
         "Their job. It includes the runs of a periodic or parameterized job."},
        {"group", "all", "Their name."},
        {"ports", "all", "The ports that they may connect to, as the tasks listen on them."}}},
      {"segment",
       "Makes the group a member of the [segment](task-networks.md#segments) that the label names. Members "
       "find and admit each other, and no longer admit the whole namespace.",
       kClusterExample,
       {{"shared", "`false`", "The segment is shared with the namespace's other jobs that name it so."},
        {"internal", "`false`",
         "A group whose segments are all internal reaches nothing outside the cluster network."},
        {"aliases", "", "Further names under which the members find this group."}}},
      {"dns",
       "The DNS settings of the group's containers and `exec` tasks. Each list that is given replaces the "
       "node's.",
       kNetworkExample,
       {{"servers", "the node's", "The addresses of the name servers."},
        {"searches", "the node's", "The search domains."},
        {"options", "the node's", "The resolver's options, such as `\"ndots:2\"`."}}},
      {"cni",
       "Settings for the CNI plugins that create the group's network.",
       kNetworkExample,
       {{"args", "", "Arguments that the plugins get in `CNI_ARGS`."}}},
      {"update",
       "Controls the deployment that rolls out a new version of a `service` or `system` job. A group's block "
       "overrides the job's, key by key. The defaults also apply without the block.",
       kUpdateExample,
       {{"max_parallel", "`1`",
         "The number of allocations that are replaced at a time; 0 replaces all at once, without a "
         "deployment."},
        {"health_check", "`\"checks\"`",
         "What makes an allocation healthy: `\"checks\"` (its tasks run and their checks pass), "
         "`\"task_states\"` (its tasks run) or `\"manual\"` (the API)."},
        {"min_healthy_time", "`\"10s\"`",
         "How long an allocation must be in that state to count as healthy."},
        {"healthy_deadline", "`\"5m\"`",
         "An allocation that is not healthy after this time counts as unhealthy."},
        {"progress_deadline", "`\"10m\"`",
         "The deployment fails if no allocation becomes healthy for this long, which must exceed "
         "`healthy_deadline`; with 0 it fails at the first unhealthy one."},
        {"auto_revert", "`false`", "Returns to the last stable version if the deployment fails."},
        {"canary", "`0`",
         "The number of new allocations that run beside the old ones until `nomad job promote`; in a "
         "`system` job, a percentage of the nodes. A canary with a `static` port needs another node."},
        {"auto_promote", "`false`", "Promotes the canaries when all of them are healthy."},
        {"stagger", "`\"30s\"`",
         "Has no effect: the next allocations follow when the last ones are healthy."}}},
      {"migrate",
       "Controls how the allocations of a `service` job leave a draining node. A group's block overrides the "
       "job's, key by key.",
       kMigrateExample,
       {{"max_parallel", "`1`", "The number of the group's allocations that move at a time."},
        {"health_check", "`\"checks\"`",
         "What makes a replacement healthy: `\"checks\"` or `\"task_states\"`, as in `update`."},
        {"min_healthy_time", "`\"10s\"`",
         "How long a replacement must be in that state before the next allocation moves."},
        {"healthy_deadline", "`\"5m\"`",
         "A replacement that is not healthy after this time counts as unhealthy."},
        {"surge", "`false`",
         "Starts the replacement first, and stops the old allocation when the replacement is healthy."}}},
      {"restart",
       "Restarts a failed task on the same node. A task's block overrides the group's, key by key. The "
       "defaults for `batch` also apply to `sysbatch` jobs.",
       kRestartExample,
       {{"attempts", "`2`; batch: `3`", "The number of restarts that are allowed within `interval`."},
        {"interval", "`\"30m\"`; batch: `\"24h\"`",
         "The period in which `attempts` are counted; at least 5s."},
        {"delay", "`\"15s\"`", "The pause before a restart, to which up to a quarter is added at random."},
        {"mode", "`\"fail\"`",
         "After the last attempt, `\"fail\"` fails the allocation, and `\"delay\"` waits for the next "
         "interval."},
        {"unhealthy_after", "no limit",
         "A new allocation is unhealthy when a task has been restarted this often before it became healthy."},
        {"render_templates", "`false`", "Renders the task's templates again before each restart."}}},
      {"reschedule",
       "Replaces a failed allocation after `restart` has given up, on another node if one fits. A group's "
       "block overrides the job's, key by key. A `system` or `sysbatch` job cannot have one.",
       kRescheduleExample,
       {{"unlimited", "`true`; batch: `false`",
         "Replaces allocations without limit; the default is `false` if `attempts` is above 0."},
        {"attempts", "`0`; batch: `1`",
         "The number of replacements that are allowed within `interval`; 0 with `unlimited = false` disables "
         "them."},
        {"interval", "`\"0s\"`; batch: `\"24h\"`",
         "The period in which `attempts` are counted; at least 15s if there is a limit."},
        {"delay", "`\"30s\"`; batch: `\"5s\"`", "The pause before the first replacement; at least 5s."},
        {"delay_function", "`\"exponential\"`; batch: `\"constant\"`",
         "How the pause grows: `\"constant\"`, `\"exponential\"` or `\"fibonacci\"`."},
        {"max_delay", "`\"1h\"`; batch: `\"0s\"`",
         "The longest pause, which a growing `delay_function` needs."}}},
      {"disconnect",
       "Decides what happens to allocations whose node loses contact with the servers. Without the block, "
       "the "
       "allocations are lost and replaced when the node is marked as down.",
       kDisconnectExample,
       {{"lost_after", "`\"0s\"`", "How long the node may take to return before its allocations are lost."},
        {"replace", "`true`", "Starts replacements while the node is disconnected."},
        {"reconcile", "`\"best_score\"`",
         "Which allocation stays when the node returns: `\"best_score\"`, `\"keep_original\"`, "
         "`\"keep_replacement\"` or `\"longest_running\"`."},
        {"stop_on_client_after", "never",
         "The node stops the tasks this long after its last heartbeat; not allowed together with "
         "`lost_after`."}}},
      {"ephemeral_disk",
       "The disk space of an allocation's directory, which has the logs and files of its tasks.",
       kEphemeralDiskExample,
       {{"size", "`300`",
         "The space that the scheduler reserves, in MiB; it must exceed what the `logs` of a task may take."},
        {"sticky", "`false`",
         "A replacement prefers the same node, and takes over `alloc/data` and each task's `local` there. "
         "Without `migrate`, a job that was stopped starts empty."},
        {"migrate", "`false`",
         "The data also follows a replacement to another node, unless the old node is down."}}},
      {"volume",
       "Requests a [volume](volumes.md) for the group, which then runs only on nodes that can provide it. A "
       "`volume_mount` names the request by its label.",
       kVolumeExample,
       {{"type", "required",
         "`\"host\"` for a directory of the node, or `\"csi\"` for a volume of a storage plugin."},
        {"source", "required", "The name of the host volume, or the id of the CSI volume."},
        {"read_only", "`false`", "Tasks may only read the volume."},
        {"access_mode", "",
         "`\"single-node-reader-only\"` or `\"single-node-writer\"`; for host volumes also "
         "`\"single-node-single-writer\"` or `\"single-node-multi-writer\"`; for CSI volumes, which need "
         "this "
         "key, also `\"multi-node-reader-only\"`, `\"multi-node-single-writer\"` or "
         "`\"multi-node-multi-writer\"`."},
        {"attachment_mode", "",
         "`\"file-system\"`, or for CSI volumes, which need this key, also `\"block-device\"`."},
        {"per_alloc", "`false`",
         "Each allocation uses a volume of its own: `source[0]`, `source[1]` and so on."},
        {"sticky", "`false`",
         "The replacements of an allocation use the same host volume, and wait while its node is away."},
        {"allow_empty", "`false`",
         "The group may start on an [empty host volume](volumes.md#several-volumes-of-one-name) although the "
         "job "
         "has data in another one of that name."}}},
      {"create",
       "[Creates the host volume](volumes.md#volumes-that-a-job-creates) where the group is first placed, "
       "unless the namespace has one of that name.",
       kBackupExample,
       {{"plugin_id", "`\"mkdir\"`", "The plugin that creates the volume."},
        {"parameters", "", "Values for the plugin. Those of `mkdir` are `mode`, `uid` and `gid`."},
        {"pinned", "`false`", "The volume is never moved, because the group uses other paths of its node."}}},
      {"backup",
       "[Backs up](../guides/backups.md) the volume that the `create` block makes, with restic.",
       kBackupExample,
       {{"every", "`\"24h\"`", "The time between two backups."},
        {"keep", "`7`", "The number of backups that are kept."},
        {"to", "required",
         "`s3://bucket/prefix`, `s3:https://host/bucket/prefix`, or a directory that the node allows."},
        {"command", "",
         "A command that runs in the task. Its output is saved instead of the volume's files."},
        {"restore_command", "", "A command in the task that reads such output from its standard input."},
        {"task", "the one that mounts the volume", "The task that runs these commands."},
        {"quiesce", "`\"pause\"`",
         "What happens to the tasks during the last pass over the files: `\"pause\"`, `\"stop\"` or "
         "`\"none\"`."},
        {"credentials", "the variable volume-backups",
         "The variable with the keys for S3, at or below `volume-backups`."}}},
      {"standby",
       "Keeps a [copy on another node](../guides/standby.md) of the volume that the `create` block makes.",
       kStandbyExample,
       {{"every", "`\"10s\"`", "The time between two copies."},
        {"failover", "`false`", "The servers switch to the copy when the volume's node is down."},
        {"max_age", "`\"5m\"`", "They do not if the copy is older than this."}}},
      {"snapshots",
       "Keeps [earlier moments](../guides/snapshots.md) of the volume that the `create` block makes.",
       kStandbyExample,
       {{"keep", "`\"24h\"`", "How far they go back."},
        {"every", "`\"10s\"`", "The time between the newest ones."}}},
      {"mount_options",
       "How the storage plugin mounts a CSI volume.",
       kVolumeExample,
       {{"fs_type", "the volume's", "The file system, such as `\"ext4\"`."},
        {"mount_flags", "the volume's", "The options of the mount."}}},
      {"volume_mount",
       "Mounts a volume of the group into the task. A `raw_exec` task cannot have one.",
       kVolumeExample,
       {{"volume", "required", "The label of the group's `volume` block."},
        {"destination", "required", "The path in the task's file system."},
        {"read_only", "`false`", "This task may only read the volume."},
        {"propagation_mode", "`\"private\"`",
         "Whether later mounts below the path are shared: `\"private\"`, or for containers "
         "`\"host-to-task\"` "
         "or `\"bidirectional\"`."},
        {"subpath", "",
         "A directory of the volume that is mounted instead of all of it; a missing one is created."},
        {"populate", "`false`",
         "An empty volume gets the files and the owner that the container's image has at `destination`."},
        {"selinux_label", "", "Has no effect, and causes a warning."}}},
      {"scaling",
       "A policy for an external autoscaler, which reads it from `/v1/scaling/policies`. The cluster does "
       "not "
       "scale by itself, and a warning says so. In a task the block has the label `\"cpu\"` or `\"mem\"`.",
       kScalingExample,
       {{"min", "", "The lower bound, and the default of the group's `count`."},
        {"max", "", "The upper bound."},
        {"enabled", "not set", "Whether the autoscaler applies the policy."},
        {"type", "by the block's place",
         "`\"horizontal\"` in a group; `\"vertical_cpu\"` or `\"vertical_mem\"` in a task."},
        {"policy", "", "Settings that only the autoscaler reads."}}},
  };
  return kGroupBlocks;
}

}  // namespace core::jobspec::reference
