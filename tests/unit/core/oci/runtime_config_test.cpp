// SPDX-License-Identifier: MPL-2.0
#include "core/oci/runtime_config.h"

#include <catch2/catch.hpp>

#include "core/oci/seccomp.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::oci;
using Catch::Contains;

namespace {

using MountKind = container::Mount::Kind;

ImageConfig usual_image() {
  ImageConfig image;
  image.entrypoint = {"entry"};
  image.cmd = {"usual"};
  return image;
}

std::string encoded(const container::Spec& spec, const HostFacts& host = {}) {
  const auto config = runtime_config(spec, usual_image(), host).value();
  return config_json(config, resolve_user(config.user, config.groups, {"root:x:0:0::/root:\n", ""}).value());
}

}  // namespace

TEST_CASE("mounts are sorted, and options or targets that mean something else are refused", "[oci]") {
  ImageConfig image;
  image.volumes["/data/"] = {"{}"};
  const auto sorted =
      mounts_of({{MountKind::bind, "/x", "/a/b", {"ro"}}, {MountKind::bind, "/y", "/a"}}, image).value();
  REQUIRE(sorted.size() == 3);
  CHECK(sorted[1].target == "/data");
  CHECK(sorted[1].kind == MountKind::volume);
  CHECK(sorted[2].options == Texts{"ro", "rprivate", "rbind"});
  CHECK(mounts_of({{MountKind::bind, "/x", "/data"}}, image)->size() == 1);
  const std::vector<Mount> wrong{{MountKind::bind, "/x", "/a", {"dev"}},
                                 {MountKind::bind, "/x", "/a", {"suid"}},
                                 {MountKind::bind, "/x", "/a", {"remount"}},
                                 {MountKind::bind, "/x", "/.."},
                                 {MountKind::bind, "/x", "a"},
                                 {MountKind::volume, "../up", "/a"},
                                 {MountKind::tmpfs, "", "/a", {"bind"}}};
  for (const auto& one : wrong) CHECK_FALSE(mounts_of({one}, image).ok());
  CHECK(mounts_of({{MountKind::tmpfs, "", "/a", {"exec"}, false, 4096, 0700}}, {})->at(0).options ==
        Texts{"nosuid", "nodev", "exec", "size=4096", "mode=700"});
}

TEST_CASE("a bind keeps the flags of its source, whatever its options are", "[oci]") {
  Mount bind{MountKind::bind, "/x", "/a", {"rw", "exec", "nodev", "rbind"}};
  keep_flags(bind, {"ro", "nosuid", "nodev", "noexec"});
  CHECK(bind.options == Texts{"nodev", "rbind", "ro", "nosuid", "noexec"});
}

TEST_CASE("the command of a container is as under Docker", "[oci]") {
  const auto with = [](std::optional<Texts> entrypoint, Texts command) {
    container::Spec spec;
    spec.process.entrypoint = std::move(entrypoint);
    spec.process.command = std::move(command);
    return spec;
  };
  CHECK_THAT(encoded({}), Contains(R"("args":["entry","usual"])"));
  CHECK_THAT(encoded(with(std::nullopt, {"own"})), Contains(R"("args":["entry","own"])"));
  CHECK_THAT(encoded(with(Texts{"other"}, {})), Contains(R"("args":["other"])"));
  CHECK_THAT(encoded(with(Texts{}, {})), Contains(R"("args":["usual"])"));
  CHECK_THAT(encoded(with(Texts{""}, {"own"})), Contains(R"("args":["own"])"));
  CHECK_FALSE(runtime_config(with(Texts{""}, {}), usual_image(), {}).ok());
}

TEST_CASE("HOME is the user's unless the task or the image sets it", "[oci]") {
  container::Spec spec;
  spec.process.env = {"HOME="};
  CHECK_THAT(encoded(spec), Contains("HOME=/root") && !Contains("\"HOME=\""));
  spec.process.env = {"HOME=/own"};
  CHECK_THAT(encoded(spec), Contains("HOME=/own") && !Contains("HOME=/root"));
}

TEST_CASE("the protections of a container are as under Docker", "[oci]") {
  container::Spec spec;
  CHECK_THAT(encoded(spec), Contains("/proc/kcore") && !Contains("apparmor") && !Contains("annotations"));
  HostFacts host;
  host.apparmor = "profile";
  host.seccomp = R"({"defaultAction":"SCMP_ACT_ERRNO"})";
  host.compiled_seccomp = "abc";
  CHECK_THAT(encoded(spec, host), Contains(R"("apparmorProfile":"profile")") && Contains(host.seccomp) &&
                                      Contains(R"("run.oci.seccomp_bpf_data":"YWJj")"));
  spec.rights.privileged = true;
  CHECK_THAT(encoded(spec), !Contains("/proc/kcore"));
  const auto config = [&] { return runtime_config(spec, usual_image(), {}); };
  spec.rights.sysctls = {{"net.core.somaxconn", "1"}};
  CHECK(config().ok());
  spec.network.kind = container::Network::Kind::host;
  CHECK_FALSE(config().ok());
  spec.rights.sysctls = {{"kernel.core_pattern", "|/x"}};
  CHECK_FALSE(config().ok());
  spec.rights.security_options = {"label=type:x"};
  CHECK(config().error().code == Errc::unsupported);
}

TEST_CASE("/etc/hosts has the container's name, its short form, and the extra hosts", "[oci]") {
  container::Network network;
  network.hostname = "db.example.test";
  network.extra_hosts = {{"node", "host-gateway"}};
  CHECK_THAT(
      hosts_file(network, "10.0.0.2", "10.0.0.1", ""),
      Contains("127.0.0.1\tlocalhost\n") && Contains("10.0.0.1\tnode\n10.0.0.2\tdb.example.test db\n"));
  CHECK(hosts_file(network, "", "127.0.0.1", "1.2.3.4 a") == "1.2.3.4 a\n127.0.0.1\tnode\n");
}

TEST_CASE("a seccomp profile gives the rules that fit, and nothing else", "[oci]") {
  const auto* profile = R"({"defaultAction":"SCMP_ACT_ERRNO","listenerPath":"/run/x","syscalls":[
    {"names":["read","unshare"],"action":"SCMP_ACT_ALLOW"},
    {"names":["reboot"],"action":"SCMP_ACT_ALLOW","includes":{"caps":["CAP_SYS_BOOT"]}}]})";
  CHECK_THAT(seccomp_for_runtime(profile, {"amd64", {}, false}).value(),
             Contains(R"(["read","unshare"])") && !Contains("reboot") && !Contains("listener"));
  CHECK_THAT(seccomp_for_runtime(profile, {"amd64", {"CAP_SYS_BOOT"}, true}).value(),
             Contains(R"(["read"])") && Contains("reboot") && Contains("fchmodat2") && !Contains("bpf"));
  CHECK_THAT(seccomp_for_runtime(profile, {"amd64", {"CAP_BPF"}, true}).value(), Contains("bpf"));
}

TEST_CASE("clone3 has a rule of its own where the default is ENOSYS", "[oci]") {
  const auto* profile = R"({"defaultAction":"SCMP_ACT_ERRNO","defaultErrnoRet":38,"syscalls":[]})";
  for (const bool as_docker : {false, true})
    CHECK_THAT(seccomp_for_runtime(profile, {"amd64", {}, as_docker}).value(),
               Contains(R"({"names":["clone3"],"action":"SCMP_ACT_ERRNO","errnoRet":38)"));
}

TEST_CASE("a further command has the settings of the container's first process", "[oci]") {
  container::Spec spec;
  spec.process.user = "7:8";
  spec.process.work_dir = "/w";
  spec.process.env = {"A=b"};
  spec.rights.security_options = {"no-new-privileges"};
  spec.limits.ulimits = {{"core", -1, -1}};
  const auto config = encoded(spec);
  const auto process = exec_process(config, {"--user=0", "id"}, true).value();
  for (const auto* part :
       {R"("args":["--user=0","id"])", R"("terminal":true)", R"("uid":7)", R"("cwd":"/w")", "A=b",
        "TERM=xterm", R"("noNewPrivileges":true)", R"("hard":18446744073709551615)"})
    CHECK_THAT(process, Contains(part));
  CHECK_THAT(exec_process(config, {"id"}, false).value(), !Contains("TERM"));
  CHECK_THAT(process, !Contains("consoleSize"));
  CHECK_THAT(exec_process(config, {"id"}, true, {}, {}, {.rows = 30, .columns = 90}).value(),
             Contains(R"("consoleSize":{"height":30,"width":90})"));
  CHECK_FALSE(exec_process("{}", {"id"}, false).ok());

  const UserFiles users{"pg:x:70:71::/home/pg:/bin/sh\n", ""};
  const auto changed = exec_process(config, {"id"}, false, {"pg", "/other", {"A=c"}}, users).value();
  for (const auto* part : {R"("uid":70)", R"("gid":71)", R"("cwd":"/other")", "A=c", "HOME=/home/pg"})
    CHECK_THAT(changed, Contains(part));
  CHECK_THAT(changed, !Contains("A=b"));
  CHECK_FALSE(exec_process(config, {"id"}, false, {"nobody"}, users).ok());
}
