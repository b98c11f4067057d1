// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/container_engine.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace integration {
namespace {

using namespace std::chrono_literals;

std::string hindrance() {
  if (::geteuid() != 0) return "containers need root";
  for (const std::string program :
       {"/usr/sbin/dockerd", "/usr/bin/docker", "/usr/bin/docker-registry", "/usr/bin/htpasswd"})
    if (::access(program.c_str(), X_OK) != 0) return program + " is not installed";
  return "";
}

void end(pid_t pid) {
  if (pid < 0) return;
  ::kill(pid, SIGTERM);
  int status = 0;
  if (await([&] { return ::waitpid(pid, &status, WNOHANG) == pid; }, 30s)) return;
  ::kill(pid, SIGKILL);
  ::waitpid(pid, &status, 0);
}

}  // namespace

ContainerEngine::ContainerEngine() : missing_(hindrance()) {
  if (!missing_.empty()) return;
  // The engine must see the namespaces of groups, which agents mount in /run/netns later. `ip netns add`
  // makes that a shared mount, which it is not yet on a machine without systemd that has just started.
  const auto first = "nomad-engine-" + std::to_string(::getpid());
  run({"ip", "netns", "add", first});
  run({"ip", "netns", "delete", first});
  // A process that keeps the network namespace alive while the engine is stopped.
  network_ = launch({"unshare", "-mn", "--propagation", "slave", "sh", "-c",
                     "ip link set lo up && echo up && exec sleep infinity"},
                    "network");
  std::error_code early;
  await([&] { return std::filesystem::file_size(directory_.path() + "/network", early) > 0 && !early; });
  start();
  if (missing_.empty()) make_image(endpoint());
}

ContainerEngine::~ContainerEngine() {
  if (engine_ > 0)
    if (const auto all = docker({"ps", "-aq"}); !all.empty())
      run({"sh", "-c",
           "/usr/bin/docker -H " + endpoint() + " rm -f $(/usr/bin/docker -H " + endpoint() + " ps -aq)"});
  stop();
  for (const auto other : others_) end(other);
  end(network_);
}

pid_t ContainerEngine::launch(std::vector<std::string> command, const std::string& log) const {
  const auto path = directory_.path() + "/" + log;
  std::vector<char*> arguments;
  for (auto& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const auto pid = ::fork();
  if (pid != 0) return pid;
  const int out = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  ::dup2(::open("/dev/null", O_RDONLY), 0);
  ::dup2(out, 1);
  ::dup2(out, 2);
  ::execvp(arguments[0], arguments.data());
  ::_exit(127);
}

void ContainerEngine::start() {
  const auto& path = directory_.path();
  engine_ = launch(
      {"nsenter", "-t", std::to_string(network_), "-m", "-n", "/usr/sbin/dockerd", "--host", endpoint(),
       "--data-root", path + "/data", "--exec-root", path + "/exec", "--pidfile", path + "/pid"},
      "log");
  if (!await([&] { return !docker({"version", "-f", "{{.Server.Version}}"}).empty(); }, 60s))
    missing_ = "dockerd does not start here";
}

void ContainerEngine::stop() {
  end(engine_);
  engine_ = -1;
}

void ContainerEngine::crash() {
  ::kill(engine_, SIGKILL);
  ::waitpid(engine_, nullptr, 0);
  engine_ = -1;
  // Its containerd dies with it, but the next daemon would wait for that one while it is a zombie.
  const auto file = directory_.path() + "/exec/containerd/containerd.pid";
  std::string pid;
  std::ifstream(file) >> pid;
  std::error_code gone;
  await([&] { return !std::filesystem::exists("/proc/" + pid + "/exe", gone); });
  std::filesystem::remove(file, gone);
}

std::string ContainerEngine::docker(std::vector<std::string> arguments) const {
  arguments.insert(arguments.begin(), {"/usr/bin/docker", "-H", endpoint()});
  auto out = run(arguments).out;
  while (out.ends_with('\n')) out.pop_back();
  return out;
}

std::string ContainerEngine::running() const { return docker({"ps", "--format", "{{.Names}}"}); }

void ContainerEngine::make_image(const std::string& endpoint) const {
  run({"sh", "-ec",
       R"(cd "$1"; mkdir -p root/bin root/tmp root/www; cp /bin/busybox root/bin; echo hello >root/www/index.html
    for name in $(/bin/busybox --list); do [ $name = busybox ] || ln -s busybox root/bin/$name; done
    tar -C root -c . | /usr/bin/docker -H "$2" import - busy:1; rm -r root)",
       "sh", directory_.path(), endpoint});
}

std::string ContainerEngine::config(const std::string& more) const {
  return "plugin \"docker\" {\n  config {\n    endpoint = \"" + endpoint() + "\"\n    " + more + "\n  }\n}\n";
}

Ran ContainerEngine::within(std::vector<std::string> command) const {
  command.insert(command.begin(), {"nsenter", "-t", std::to_string(network_), "-n"});
  return run(command);
}

void ContainerEngine::cramp_downloads(bool cramped) const {
  run({"nsenter", "-t", std::to_string(network_), "-m", "sh", "-c",
       (cramped ? "mount -t tmpfs -o size=64k tmpfs " : "umount -l ") + directory_.path() + "/data/tmp"});
}

// Sets low ulimits for Podman's containers, because some machines do not allow raising them to its defaults.
// Names runc, because Podman prefers crun, which starts no container on a host with hybrid cgroups.
std::string ContainerEngine::start_podman() {
  if (::access("/usr/bin/podman", X_OK) != 0) return "";
  const auto& path = directory_.path();
  const auto settings =
      directory_.file("containers.conf",
                      "[containers]\ndefault_ulimits = [\"nofile=1024:1024\", \"nproc=1024:1024\"]\n"
                      "[engine]\nruntime = \"runc\"\n");
  const auto endpoint = "unix://" + path + "/podman.sock";
  const auto answers = [&] {
    return run({"/usr/bin/docker", "-H", endpoint, "version", "-f", "{{.Server.Version}}"}).out.size() > 1;
  };
  if (answers()) return endpoint;
  others_.push_back(launch({"nsenter",
                            "-t",
                            std::to_string(network_),
                            "-m",
                            "-n",
                            "env",
                            "--unset=CONTAINER_HOST",  // it would make this podman the client of another
                            "CONTAINERS_CONF=" + settings,
                            "podman",
                            "--root",
                            path + "/podman",
                            "--runroot",
                            path + "/podman-run",
                            "--tmpdir",
                            path + "/podman-tmp",
                            "--cgroup-manager",
                            "cgroupfs",
                            "system",
                            "service",
                            "--time=0",
                            endpoint},
                           "podman.log"));
  if (!await(answers)) return "";
  make_image(endpoint);
  return endpoint;
}

std::vector<std::string> ContainerEngine::registry_command(int port) const {
  return {"/usr/bin/docker-registry", "serve",
          directory_.path() + "/registry" + std::to_string(port) + ".yml"};
}

bool ContainerEngine::start_registry(int port, bool closed) {
  if (!registries_.insert(port).second) return false;
  const auto name = directory_.path() + "/registry" + std::to_string(port);
  std::filesystem::create_directories(name);
  std::string config = "version: 0.1\nstorage:\n  filesystem:\n    rootdirectory: " + name +
                       "\nhttp:\n  addr: 127.0.0.1:" + std::to_string(port) + "\n";
  if (closed) {
    const auto users = directory_.file("users", run({"htpasswd", "-Bbn", "crane", "stork"}).out);
    config += "auth:\n  htpasswd:\n    realm: here\n    path: " + users + "\n";
  }
  directory_.file("registry" + std::to_string(port) + ".yml", config);
  auto command = registry_command(port);
  command.insert(command.begin(), {"nsenter", "-t", std::to_string(network_), "-n"});
  others_.push_back(launch(command, "registry" + std::to_string(port) + ".log"));
  await([&] {
    return within({"curl", "-s", "-o", "/dev/null", "http://127.0.0.1:" + std::to_string(port) + "/v2/"})
               .code == 0;
  });
  return true;
}

ContainerEngine& shared_engine() {
  static ContainerEngine one;
  return one;
}

}  // namespace integration
