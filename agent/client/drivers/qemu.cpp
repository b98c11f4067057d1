// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/qemu.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>

#include "agent/client/drivers/power_button.h"
#include "agent/client/networks/program.h"
#include "core/base/text/integer.h"
#include "net/uv/worker.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;

constexpr const char* kEmulator = "qemu-system-x86_64";
constexpr const char* kMonitor = "qemu-monitor.sock";  // in the task's root
constexpr const char* kKvm = "/dev/kvm";
// Memory for the emulator itself, in addition to that of the virtual machine.
constexpr std::uint64_t kOwnMemory = 256 << 20;

Result<std::string> ask_version() {
  const char* path = ::getenv("PATH");
  const auto said = run_program({kEmulator, "--version"},
                                {std::string("PATH=") + (path == nullptr ? "/usr/bin:/bin" : path)});
  if (!said.ok())
    return said.error().code == Errc::not_found
               ? Error{Errc::not_found,
                       std::string("this node does not have the program \"") + kEmulator + "\""}
               : said.error();
  constexpr std::string_view kBefore = "version ";
  const auto at = said->out.find(kBefore);
  if (said->code != 0 || at == std::string::npos)
    return Error{Errc::unsupported,
                 std::string(kEmulator) + " --version: " + said->out.substr(0, said->out.find('\n'))};
  const auto begin = at + kBefore.size();
  return said->out.substr(begin, said->out.find_first_of(" \n(", begin) - begin);
}

const core::model::Port* port_labelled(const std::vector<core::model::NetworkResource>& networks,
                                       const std::string& label) {
  for (const auto& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& one : *ports)
        if (one.label == label) return &one;
  return nullptr;
}

// The option is an object like {"ssh": 22}, or a list of such objects.
Result<std::map<std::string, std::string>> read_port_map(const core::model::Task& task,
                                                         const core::client::TaskEnv& env) {
  std::map<std::string, std::string> out;
  const auto found = task.config.find("port_map");
  if (found == task.config.end()) return out;
  TRY(const auto document, core::json::parse(env.replace(found->second).text));
  const auto root = document.root();
  const auto count = root.kind() == core::json::Kind::array ? root.size() : 1;
  for (std::size_t i = 0; i < count; ++i) {
    const auto one = root.kind() == core::json::Kind::array ? root.element(i) : root;
    if (one.kind() != core::json::Kind::object)
      return Error{Errc::invalid,
                   "failed to decode driver config: \"port_map\" must have a port number for each label"};
    for (std::size_t k = 0; k < one.size(); ++k) {
      const auto port = one.member(k);
      out[std::string(one.name(k))] =
          port.kind() == core::json::Kind::string ? std::string(port.string()) : port.text();
    }
  }
  return out;
}

}  // namespace

bool Qemu::probe(net::uv::Worker& worker, const std::function<void()>& done) {
  const auto submitted = worker.submit(ask_version, [this, done](auto version) {
    version_ = std::move(version);
    done();
  });
  ASSERT(submitted.ok());
  return true;
}

core::model::DriverInfo Qemu::fingerprint() {
  core::model::DriverInfo info;
  if (!version_) return info;
  const auto why_not = version_->ok() ? hindrance() : version_->error().detail;
  info.detected = info.healthy = why_not.empty();
  info.health_description = why_not.empty() ? "Healthy" : why_not;
  if (info.healthy) info.attributes = {{"driver.qemu", "1"}, {"driver.qemu.version", **version_}};
  return info;
}

// Paths in the task's own root are always allowed. The guard is that root, in which the emulator resolves the
// path as the task's user; this check only gives a clearer error.
core::Status Qemu::check_image(const std::string& path) const {
  const auto below = [&](const std::string& directory) {
    return path.starts_with(directory + "/") && (path + "/").find("/../") == std::string::npos;
  };
  if (!path.starts_with('/') || below("/local") || below("/alloc") || below("/secrets"))
    return core::ok_status();
  if (std::any_of(image_paths_.begin(), image_paths_.end(), below)) return core::ok_status();
  return Error{Errc::denied,
               "image_path is not in the allowed paths: use a path in the allocation directory, or add it to "
               "the plugin's image_paths"};
}

Result<std::vector<std::string>> Qemu::network_of(const TaskSpec& spec) const {
  TRY(const auto ports, read_port_map(*spec.task, spec.env));
  if (ports.empty()) return std::vector<std::string>();
  std::string forwards = "user,id=user.0";
  for (const auto& [label, number] : ports) {
    const auto* port = port_labelled(spec.resources.networks, label);
    if (port == nullptr) port = port_labelled(spec.alloc->shared->networks, label);
    if (port == nullptr) return Error{Errc::invalid, "Unknown port label " + core::quoted(label)};
    const auto inside = core::parse_integer<std::int64_t>(number).value_or(0);
    if (inside < 1 || inside > core::model::kPortMax - port->size() + 1)
      return Error{Errc::invalid, "port_map: " + core::quoted(label) + " needs a port from 1 to " +
                                      std::to_string(core::model::kPortMax - port->size() + 1) + ", not " +
                                      core::quoted(number)};
    const auto outside = !spec.network.name_space.empty() && port->to > 0 ? port->to : port->value;
    for (const auto protocol : {core::model::PortProtocol::tcp, core::model::PortProtocol::udp}) {
      if (!port->carries(protocol)) continue;
      for (std::int64_t i = 0; i < port->size(); ++i)
        forwards += ",hostfwd=" + std::string(core::to_word(protocol)) + "::" + std::to_string(outside + i) +
                    "-:" + std::to_string(inside + i);
    }
  }
  return std::vector<std::string>{"-netdev", forwards, "-device", "virtio-net,netdev=user.0"};
}

Result<Program> Qemu::program(const TaskSpec& spec) const {
  const TaskConfig config(*spec.task, spec.env);
  TRY(const auto image, config.text("image_path"));
  if (image.empty()) return Error{Errc::invalid, "image_path must be set"};
  TRY(check_image(image));
  TRY(const auto accelerator, config.text("accelerator", "tcg"));
  TRY(const auto interface, config.text("drive_interface", "ide"));
  TRY(const auto graceful, config.boolean("graceful_shutdown", false));
  TRY(const auto guest_agent, config.boolean("guest_agent", false));
  Program out;
  out.command = kEmulator;
  const auto add = [&](std::initializer_list<std::string> words) { out.args.insert(out.args.end(), words); };
  add({"-machine", "type=pc,accel=" + accelerator, "-name", image.substr(image.rfind('/') + 1), "-m",
       std::to_string(spec.resources.memory_mb) + "M", "-drive", "file=" + image + ",if=" + interface,
       "-nographic"});
  if (accelerator == "kvm") add({"-enable-kvm", "-cpu", "host"});
  if (spec.resources.cores > 0) add({"-smp", std::to_string(spec.resources.cores)});
  if (graceful) add({"-monitor", std::string("unix:/") + kMonitor + ",server,nowait"});
  if (guest_agent)
    add({"-chardev", "socket,path=/qa.sock,server=on,wait=off,id=qga0", "-device", "virtio-serial", "-device",
         "virtserialport,chardev=qga0,name=org.qemu.guest_agent.0"});
  TRY(const auto network, network_of(spec));
  out.args.insert(out.args.end(), network.begin(), network.end());
  TRY(const auto more, config.words("args"));
  out.args.insert(out.args.end(), more.begin(), more.end());
  return out;
}

core::Status Qemu::adapt(const TaskSpec& spec, Launch& launch) const {
  if (!spec.env.variables().contains("TMPDIR"))
    launch.env.emplace_back("TMPDIR=/alloc/tmp");  // QEMU's default, /var/tmp, does not exist here
  for (const auto& path : image_paths_) launch.isolation->binds.push_back({path, path, false});
  if (launch.limits && launch.limits->memory_bytes > 0)
    launch.limits->memory_bytes += kOwnMemory + launch.limits->memory_bytes / 4;
  TRY(const auto accelerator, TaskConfig(*spec.task, spec.env).text("accelerator"));
  if (accelerator != "kvm") return core::ok_status();
  struct stat device {};
  if (::stat(kKvm, &device) != 0)
    return Error{Errc::unsupported, std::string("accelerator \"kvm\": this node has no ") + kKvm};
  launch.isolation->binds.push_back({kKvm, kKvm, false});
  launch.user->groups.push_back(device.st_gid);
  return core::ok_status();
}

// Adds a PowerButton if the task asks for a graceful shutdown.
std::unique_ptr<RunningTask> Qemu::with_button(const TaskSpec& spec, std::unique_ptr<RunningTask> machine) {
  const auto graceful = TaskConfig(*spec.task, spec.env).boolean("graceful_shutdown", false);
  if (!graceful.ok() || !*graceful) return machine;
  return std::make_unique<PowerButton>(loop(), spec.dirs.place(spec.dirs.task + "/" + kMonitor),
                                       std::move(machine));
}

std::unique_ptr<RunningTask> Qemu::start(TaskSpec spec, Tell tell) {
  const auto known = spec;
  return with_button(known, Exec::start(std::move(spec), std::move(tell)));
}

std::unique_ptr<RunningTask> Qemu::attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) {
  const auto known = spec;
  return with_button(known, Exec::attach(std::move(spec), handle, std::move(tell)));
}

}  // namespace agent::client
