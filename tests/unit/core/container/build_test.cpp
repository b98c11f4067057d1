// SPDX-License-Identifier: MPL-2.0
#include "core/container/build.h"

#include <catch2/catch.hpp>

#include "core/container/docker_request.h"

namespace {

namespace ctr = core::container;
using Catch::Contains;

struct ContainerCase {
  ContainerCase() { placement.resources.memory_mb = 64; }
  core::Result<ctr::Options> admitted(const std::string& more) const {
    TRY(auto options, ctr::read_options(R"({"image":"a")" + (more.empty() ? "" : "," + more) + "}", false));
    TRY(ctr::admit(options, placement, policy));
    return options;
  }
  ctr::Options options(const std::string& more) const {
    auto out = admitted(more);
    if (!out.ok()) FAIL(out.error().detail);
    return *out;
  }
  std::string request(const std::string& more, bool podman = false) const {
    return ctr::docker_request(options(more).spec, {"a", podman, "holder"});
  }
  std::string refusal(const std::string& more) const {
    const auto out = admitted(more);
    return out.ok() ? "" : out.error().detail;
  }

  ctr::Placement placement;
  ctr::Policy policy;
};

}  // namespace

TEST_CASE("each guard refuses a container until its setting allows the option", "[container][confine]") {
  struct Guard {
    const char *option, *refusal;
    void (*allow)(ctr::Policy&);
  };
  const auto privileged = [](ctr::Policy& p) { p.allow_privileged = true; };
  const auto volumes = [](ctr::Policy& p) { p.volumes = true; };
  const Guard guards[] = {
      {R"("privileged":true)", "privileged mode is disabled", privileged},
      {R"("pid_mode":"host")", "pid_mode", [](ctr::Policy& p) { p.allowed_pid_modes = {"host"}; }},
      {R"("ipc_mode":"container:a")", "ipc_mode",
       [](ctr::Policy& p) { p.allowed_ipc_modes = {"container:*"}; }},
      {R"("uts_mode":"ns:/proc/1/ns/uts")", "uts_mode", [](ctr::Policy& p) { p.allowed_uts_modes = {"*"}; }},
      {R"("userns":"host")", "userns_mode", [](ctr::Policy& p) { p.allowed_userns_modes = {"host"}; }},
      {R"("cgroupns":"ns:/a/${b}")", "cgroupns", privileged},
      {R"("security_opt":["unmask=ALL"])", "allow_privileged", privileged},
      {R"("security_opt":["systempaths=unconfined"])", "allow_privileged", privileged},
      {R"("security_opt":["writable-cgroups=true"])", "allow_privileged", privileged},
      {R"("runtime":"other")", "runtime", [](ctr::Policy& p) { p.allow_runtimes = {"other"}; }},
      {R"("cap_add":["cap_sys_admin"])", "SYS_ADMIN", [](ctr::Policy& p) { p.allow_caps = {"sys_admin"}; }},
      {R"("cap_add":["all"])", "ALL", [](ctr::Policy& p) { p.allow_caps = {"all"}; }},
      {R"("pids_limit":41)", "limit of 40", [](ctr::Policy& p) { p.pids_limit = 41; }},
      {R"("volume_driver":"nfs")", "volume driver", volumes},
      {R"("mount":{"source":"v","target":"/a"})", "mount volume", volumes},
      {R"("logging":{"type":"k8s-file","config":{"path":"/etc/x"}})", "log to a path", volumes},
      {R"("volumes":["local:/x:O,upperdir=/etc,workdir=/tmp"])", "overlay", volumes},
      {R"("volumes":["local:/x:O:upperdir=/etc"])", "overlay", volumes}};
  for (const auto& guard : guards) {
    CAPTURE(guard.option);
    ContainerCase one;
    one.policy.pids_limit = 40;
    CHECK_THAT(one.refusal(guard.option), Contains(guard.refusal));
    guard.allow(one.policy);
    CHECK(one.refusal(guard.option).empty());
  }
}

TEST_CASE("no value of pids_limit lifts the node's limit", "[container][confine]") {
  ContainerCase one;
  CHECK(one.options(R"("pids_limit":-1)").spec.limits.pids == -1);
  one.policy.pids_limit = 40;
  for (const std::string value : {"-1", "-7", "0", "40"})
    CHECK(one.options(R"("pids_limit":)" + value).spec.limits.pids == 40);
  CHECK(one.options(R"("pids_limit":9)").spec.limits.pids == 9);
  CHECK(one.options(R"("pids_limit":-1)").remarks ==
        ctr::Texts{"pids_limit cannot lift the node's limit of 40"});
  CHECK_THAT(one.refusal(R"("memory_hard_limit":17592186044416)"), Contains("memory_hard_limit"));
}

TEST_CASE("a negative oom_score_adj needs allow_privileged", "[container][confine]") {
  ContainerCase one;
  CHECK(one.options(R"("oom_score_adj":9)").remarks.empty());
  CHECK(one.options(R"("oom_score_adj":-1000)").spec.limits.oom_score_adj == 0);
  CHECK(one.options(R"("oom_score_adj":-1000)").remarks.size() == 1);
  one.policy.allow_privileged = true;
  CHECK(one.options(R"("oom_score_adj":-1000)").spec.limits.oom_score_adj == -1000);
}

TEST_CASE("ranges of ids are read, or refused by their text", "[container][confine]") {
  CHECK(*ctr::parse_id_ranges("0, 10-15,4294967295") ==
        ctr::IdRanges{{0, 0}, {10, 15}, {4294967295, 4294967295}});
  CHECK(ctr::parse_id_ranges("")->empty());
  for (const char* text : {"root", "5-1", "1-", "-1", "1-2-3", "1,,2", "4294967296"}) {
    CAPTURE(text);
    CHECK_FALSE(ctr::parse_id_ranges(text).ok());
  }
}

TEST_CASE("a container keeps out of the denied ids, whatever its image says", "[container][confine]") {
  ContainerCase one;
  one.policy.denied_ids = {{{0, 999}}, {{6, 6}}};
  const auto as = [&](const char* user, const char* more = "") {
    one.placement.user = user;
    return one.refusal(more);
  };
  CHECK(as("999:1000") == "running as uid 999 is disallowed (denied_host_uids)");
  CHECK(as("1000:6") == "running as gid 6 is disallowed (denied_host_gids)");
  CHECK_THAT(as("1000:1000", R"("group_add":["6"])"), Contains("gid 6"));
  for (const char* user : {"", "app", "1000", "1000:disk", ":1000", "-1:1000", "4294967296:1000"})
    CHECK_THAT(as(user), Contains("UID:GID"));
  CHECK_THAT(as("1000:1000", R"("group_add":["disk"])"), Contains("group_add"));
  CHECK_THAT(as("1000:1000", R"("group_add":["2000"])"), Contains("cannot use group_add"));
  CHECK_THAT(as("1000:1000", R"("userns":"auto:uidmapping=1000:0:1")"), Contains("userns_mode"));
  CHECK_THAT(as("1000:1000", R"("cap_add":["setuid"])"), Contains("setuid"));
  CHECK(one.options(R"("security_opt":["no-new-privileges=false"])").spec.rights.security_options ==
        ctr::Texts{"no-new-privileges"});
}

TEST_CASE("an empty entrypoint differs from none", "[container]") {
  const ContainerCase one;
  CHECK_THAT(one.request(R"("entrypoint":[])"), Contains(R"("Entrypoint":[])"));
  CHECK_THAT(one.request(R"("entrypoint":[""])"), Contains(R"("Entrypoint":[""])"));
  CHECK_THAT(one.request(R"("entrypoint":[],"command":"a")", true), Contains(R"("Entrypoint":[""])"));
  for (const char* none : {"", R"("entrypoint":"")", R"("entrypoint":null)"})
    CHECK_THAT(one.request(none), !Contains("Entrypoint"));
}

TEST_CASE("a range of ports is published port by port, for its protocol", "[container]") {
  ContainerCase one;
  auto& network = one.placement.group_networks.emplace_back();
  network.ip = "10.0.0.9";
  auto& port = network.reserved_ports.emplace_back();
  port.label = "voice";
  port.value = 9000;
  port.to = 70;
  port.count = 2;
  port.protocol = core::model::PortProtocol::udp;
  CHECK_THAT(one.request(R"("ports":["voice"])"),
             Contains(R"("PortBindings":{"70/udp":[{"HostIp":"10.0.0.9","HostPort":"9000"}],)"
                      R"("71/udp":[{"HostIp":"10.0.0.9","HostPort":"9001"}]})"));
  CHECK_THAT(one.refusal(R"("ports":["vioce"])"), Contains("not found"));
}

TEST_CASE("a container joins its group's network unless it names another", "[container]") {
  ContainerCase one;
  one.placement.group_name_space = "/run/netns/g";
  one.placement.group_hostname = "group";
  CHECK_THAT(one.request(""), Contains(R"("NetworkMode":"container:holder")") && !Contains("Hostname"));
  CHECK_THAT(one.request(R"("hostname":"own")", true),
             Contains(R"("NetworkMode":"ns:/run/netns/g")") && Contains(R"("Hostname":"group")"));
  CHECK(one.options(R"("hostname":"own")").remarks.size() == 1);
  CHECK_THAT(one.request(R"("network_mode":"host")"), Contains(R"("NetworkMode":"host")"));
}

TEST_CASE("the node's SELinux label is added to the options of each bind", "[container]") {
  ContainerCase one;
  one.policy.selinux_label = "z";
  CHECK_THAT(one.request(R"("volumes":["/a:/b","/c:/d:ro:rslave"])"),
             Contains(R"("Binds":["/a:/b:z","/c:/d:ro,rslave,z"])"));
}

TEST_CASE("the engine is told how to stop the container at a shutdown", "[container]") {
  const auto request = [](const char* signal, std::int64_t milliseconds) {
    return ctr::docker_request({}, {"a"}, {signal, std::chrono::milliseconds(milliseconds)});
  };
  CHECK_THAT(request("SIGINT", 60'500), Contains(R"("StopSignal":"2","StopTimeout":61,)"));
  CHECK_THAT(request("", 3'600'000), Contains(R"("StopTimeout":3600,)") && !Contains("StopSignal"));
  CHECK_THAT(request("", 5'000), !Contains("StopTimeout"));
  CHECK_THAT(ctr::docker_request({}, {"a", true}), Contains(R"("StopTimeout":10,)"));
}
