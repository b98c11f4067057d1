// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container.h"

#include <catch2/catch.hpp>

#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/drivers/docker/use.h"
#include "core/client/container/engine_trouble.h"
#include "core/container/docker_request.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;
using namespace agent::client::docker;

namespace {

struct ContainerRig : Rig {
  Options options;
  agent::config::DockerSettings settings;
  core::Result<std::string> body() {
    const auto spec = this->spec();
    Pins pins(spec.dirs.alloc(), "main");
    auto admitted = options;
    TRY(check_task(spec, admitted, settings, {}));
    TRY(const auto container, container_spec(spec, admitted, settings, pins));
    return core::container::docker_request(container, {"busy:1"});
  }
  // "HostConfig.Memory" of the body, as JSON.
  std::string said(const std::string& path) {
    const auto text = body();
    REQUIRE(text.ok());
    const auto document = core::json::parse(*text);
    auto value = document->root();
    for (std::size_t at = 0; at <= path.size();) {
      const auto end = std::min(path.find('.', at), path.size());
      const auto found = value.find(path.substr(at, end - at));
      if (!found.present) return "";
      value = found.value;
      at = end + 1;
    }
    return value.text();
  }
};

}  // namespace

using core::client::container::is_lost;
using core::client::container::may_help_again;
using core::client::container::start_error;

TEST_CASE("a container has the task's memory and no swap, and more up to its hard limit",
          "[driver][docker]") {
  ContainerRig rig;
  auto resources = rig.task.resources.value_or(core::model::Resources{});
  resources.memory_mb = 100;
  rig.task.resources = resources;
  CHECK(rig.said("HostConfig.Memory") == "104857600");
  CHECK(rig.said("HostConfig.MemorySwap") == "104857600");
  CHECK(rig.said("HostConfig.MemoryReservation") == "");
  rig.options.memory_hard_limit_mb = 200;
  CHECK(rig.said("HostConfig.Memory") == "209715200");
  CHECK(rig.said("HostConfig.MemoryReservation") == "104857600");
  rig.options.memory_hard_limit_mb = 50;
  CHECK_FALSE(rig.body().ok());
}

TEST_CASE("a container loses the rights that the operator does not allow", "[driver][docker]") {
  ContainerRig rig;
  CHECK(rig.said("HostConfig.CapDrop") == R"(["NET_RAW"])");
  rig.options.spec.rights.cap_drop = {"chown"};
  rig.options.spec.rights.cap_add = {"CAP_KILL"};
  CHECK(rig.said("HostConfig.CapDrop") == R"(["CHOWN","NET_RAW"])");
  CHECK(rig.said("HostConfig.CapAdd") == R"(["KILL"])");
  rig.settings.allow_caps = {"all"};
  CHECK(rig.said("HostConfig.CapDrop") == R"(["CHOWN"])");
}

TEST_CASE("a program's exit, a taken port and a vanished engine are told apart", "[driver][docker]") {
  const auto port =
      start_error({core::Errc::rejected,
                   "driver failed programming external connectivity on endpoint t (1): Bind for "
                   "10.0.0.1:80 failed: port is already allocated"});
  CHECK(port.detail.starts_with("port 10.0.0.1:80 is taken on this node"));
  CHECK(may_help_again(port));
  const auto program =
      start_error({core::Errc::invalid,
                   "OCI runtime create failed: starting container process caused: exec: \"nope\": "
                   "executable file not found in $PATH: unknown"});
  CHECK(program.detail ==
        "the container's program cannot be started: \"nope\": executable file not found in $PATH");
  CHECK_FALSE(may_help_again(program));
  CHECK(is_lost({core::Errc::unavailable, ""}));
}

TEST_CASE("what a container uses is read from either generation of control groups", "[driver][docker]") {
  const auto v1 = use_in(
      R"({"cpu_stats":{"cpu_usage":{"total_usage":10,"usage_in_kernelmode":4}},"memory_stats":{"usage":9,"max_usage":12,"stats":{"rss":5,"cache":3}}})");
  REQUIRE(v1.ok());
  CHECK(v1->cpu_user_ns == 6);
  CHECK(v1->rss_bytes == 5);
  CHECK(v1->memory_max_bytes == 12);
  const auto v2 = use_in(R"({"memory_stats":{"usage":9,"stats":{"anon":7,"file":1}}})");
  REQUIRE(v2.ok());
  CHECK(v2->rss_bytes == 7);
  CHECK(v2->cache_bytes == 1);
}

TEST_CASE("each option of a task arrives in the request that creates its container", "[driver][docker]") {
  struct Example {
    const char *option, *path, *value;
  };
  const Example examples[] = {
      {R"("command":"a","args":["b",1])", "Cmd", R"(["a","b","1"])"},
      {R"("command":"a 'b c'")", "Cmd", R"(["a","b c"])"},
      {R"("entrypoint":["a"])", "Entrypoint", R"(["a"])"},
      {R"("work_dir":"/a")", "WorkingDir", R"("/a")"},
      {R"("working_dir":"/a")", "WorkingDir", R"("/a")"},
      {R"("hostname":"a")", "Hostname", R"("a")"},
      {R"("mac_address":"02:00:00:00:00:01")", "MacAddress", R"("02:00:00:00:00:01")"},
      {R"("labels":[{"a":"b"}])", "Labels.a", R"("b")"},
      {R"("tty":true)", "Tty", "true"},
      {R"("interactive":true)", "OpenStdin", "true"},
      {R"("healthchecks":{"disable":true})", "Healthcheck.Test", R"(["NONE"])"},
      {R"("init":true)", "HostConfig.Init", "true"},
      {R"("privileged":true)", "HostConfig.Privileged", "true"},
      {R"("cap_add":["kill"])", "HostConfig.CapAdd", R"(["KILL"])"},
      {R"("cap_drop":["kill"])", "HostConfig.CapDrop", R"(["KILL","NET_RAW"])"},
      {R"("security_opt":["no-new-privileges"])", "HostConfig.SecurityOpt", R"(["no-new-privileges"])"},
      {R"("group_add":["audio"])", "HostConfig.GroupAdd", R"(["audio"])"},
      {R"("readonly_rootfs":true)", "HostConfig.ReadonlyRootfs", "true"},
      {R"("runtime":"nvidia")", "HostConfig.Runtime", R"("nvidia")"},
      {R"("isolation":"default")", "HostConfig.Isolation", R"("default")"},
      {R"("cgroupns":"private")", "HostConfig.CgroupnsMode", R"("private")"},
      {R"("ipc_mode":"host")", "HostConfig.IpcMode", R"("host")"},
      {R"("pid_mode":"host")", "HostConfig.PidMode", R"("host")"},
      {R"("uts_mode":"host")", "HostConfig.UTSMode", R"("host")"},
      {R"("userns_mode":"host")", "HostConfig.UsernsMode", R"("host")"},
      {R"("userns":"host")", "HostConfig.UsernsMode", R"("host")"},
      {R"("memory_hard_limit":1024)", "HostConfig.Memory", "1073741824"},
      {R"("cpu_hard_limit":true)", "HostConfig.CpuQuota", "50000"},
      {R"("cpu_hard_limit":true,"cpu_cfs_period":20000)", "HostConfig.CpuPeriod", "20000"},
      {R"("cpuset_cpus":"0-1")", "HostConfig.CpusetCpus", R"("0-1")"},
      {R"("pids_limit":9)", "HostConfig.PidsLimit", "9"},
      {R"("oom_score_adj":9)", "HostConfig.OomScoreAdj", "9"},
      {R"("shm_size":"1k")", "HostConfig.ShmSize", "1024"},
      {R"("ulimit":{"nofile":"1:2"})", "HostConfig.Ulimits", R"([{"Name":"nofile","Soft":1,"Hard":2}])"},
      {R"("sysctl":{"a":1})", "HostConfig.Sysctls", R"({"a":"1"})"},
      {R"("storage_opt":{"size":"1G"})", "HostConfig.StorageOpt", R"({"size":"1G"})"},
      {R"("devices":[{"host_path":"/dev/a","container_path":"/dev/b","cgroup_permissions":"r"}])",
       "HostConfig.Devices",
       R"([{"PathOnHost":"/dev/a","PathInContainer":"/dev/b","CgroupPermissions":"r"}])"},
      {R"("devices":["/dev/a"])", "HostConfig.Devices",
       R"([{"PathOnHost":"/dev/a","PathInContainer":"/dev/a","CgroupPermissions":"rwm"}])"},
      {R"("volume_driver":"nfs")", "HostConfig.VolumeDriver", R"("nfs")"},
      {R"("tmpfs":["/a:size=1m"])", "HostConfig.Tmpfs", R"({"/a":"size=1m"})"},
      {R"("mount":{"type":"bind","source":"/proc","target":"/a","readonly":true,
                   "bind_options":{"propagation":"rslave"}})",
       "HostConfig.Mounts",
       R"([{"Type":"bind","Target":"/a","Source":"/proc","ReadOnly":true,"BindOptions":{"Propagation":"rslave"}}])"},
      {R"("mounts":[{"type":"tmpfs","target":"/a","tmpfs_options":{"size":9,"mode":448}}])",
       "HostConfig.Mounts", R"([{"Type":"tmpfs","Target":"/a","TmpfsOptions":{"SizeBytes":9,"Mode":448}}])"},
      {R"("mount":{"source":"v","target":"/a","volume_options":{"no_copy":true,"labels":{"b":"c"},
                   "driver_config":{"name":"nfs","options":{"d":"e"}}}})",
       "HostConfig.Mounts",
       R"([{"Type":"volume","Target":"/a","Source":"v","VolumeOptions":{"NoCopy":true,"Labels":{"b":"c"},)"
       R"("DriverConfig":{"Name":"nfs","Options":{"d":"e"}}}}])"},
      {R"("network_mode":"host")", "HostConfig.NetworkMode", R"("host")"},
      {R"("network_mode":"n","network_aliases":["a"])", "NetworkingConfig.EndpointsConfig.n.Aliases",
       R"(["a"])"},
      {R"("network_mode":"n","ipv4_address":"10.0.0.2","ipv6_address":"fd00::2")",
       "NetworkingConfig.EndpointsConfig.n.IPAMConfig",
       R"({"IPv4Address":"10.0.0.2","IPv6Address":"fd00::2"})"},
      {R"("dns_servers":["10.0.0.1"])", "HostConfig.Dns", R"(["10.0.0.1"])"},
      {R"("dns_search_domains":["a"])", "HostConfig.DnsSearch", R"(["a"])"},
      {R"("dns_options":["rotate"])", "HostConfig.DnsOptions", R"(["rotate"])"},
      {R"("extra_hosts":["a:10.0.0.1"])", "HostConfig.ExtraHosts", R"(["a:10.0.0.1"])"},
      {R"("port_map":{"http":80})", "HostConfig.PortBindings.80/tcp",
       R"([{"HostIp":"10.0.0.9","HostPort":"2080"}])"},
      {R"("logging":{"type":"syslog","config":{"a":"b"}})", "HostConfig.LogConfig",
       R"({"Type":"syslog","Config":{"a":"b"}})"},
      {R"("logging":{"driver":"journald","options":[{"a":"b"}]})", "HostConfig.LogConfig",
       R"({"Type":"journald","Config":{"a":"b"}})"}};
  ContainerRig rig;
  rig.settings.volumes = rig.settings.allow_privileged = true;
  rig.node.attributes = core::model::StringMap(
      std::map<std::string, std::string>{{"cpu.totalcompute", "2000"}, {"cpu.numcores", "2"}});
  rig.task.resources->cpu = 500;
  auto& network = rig.task.resources->networks.emplace_back();
  network.ip = "10.0.0.9";
  auto& port = network.reserved_ports.emplace_back();
  port.label = "http";
  port.value = 2080;
  const auto configure = [&](const std::string& option) {
    const auto options = core::container::read_options(R"({"image":"a",)" + option + "}", false);
    REQUIRE(options.ok());
    rig.options = *options;
  };
  for (const auto& example : examples) {
    CAPTURE(example.option);
    rig.options = {};
    CHECK(rig.said(example.path) != example.value);
    configure(example.option);
    CHECK(rig.said(example.path) == example.value);
  }
  configure(R"("volumes":["/proc:/a:ro"])");
  CHECK_THAT(rig.said("HostConfig.Binds"), Catch::Contains(R"("/proc:/a:ro")"));
}

TEST_CASE("the control group of a container is the one with its id", "[driver][docker]") {
  CHECK(cgroup_in("5:pids:/\n4:memory:/docker/ab12\n0::/\n", "ab12") == "/docker/ab12");
  CHECK(cgroup_in("0::/system.slice/docker-ab12.scope/init.scope\n", "ab12") ==
        "/system.slice/docker-ab12.scope");
  CHECK(cgroup_in("0::/libpod_parent/libpod-ab12", "ab12") == "/libpod_parent/libpod-ab12");
  CHECK(cgroup_in("0::/docker/cd34\n", "ab12") == "");
}
