// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/hub.h"

#include <unistd.h>

#include <chrono>
#include <utility>

namespace agent::client::oci {
namespace {

constexpr core::Duration kSweepEvery = std::chrono::seconds(20);

}  // namespace

Hub::Hub(net::uv::Loop& loop, Launcher& launcher, Options options, core::Logger logger)
    : loop_(loop),
      launcher_(launcher),
      log_(logger.named("oci")),
      state_dir_(options.state_dir),
      containers_(options.state_dir, options.networks),
      images_(loop, with_users(std::move(options.images)), log_),
      kept_(loop, options.state_dir, logger),
      timer_(loop, [this] { on_timer(); }) {
  timer_.arm(loop_.now() + kSweepEvery);
}

images::ImageStore::Options Hub::with_users(images::ImageStore::Options options) const {
  options.in_use = [this] {
    std::vector<images::Image> out;
    for (const auto& id : containers_.ids())
      if (auto record = containers_.record(id)) out.push_back(std::move(record->image));
    return out;
  };
  return options;
}

core::Result<Runtime> Hub::detect_runtime() {
  if (::geteuid() != 0) return core::Error{core::Errc::unsupported, "Driver must run as root"};
  const auto& host = launcher_.host();
  if (!host.limit.empty())
    return core::Error{core::Errc::unsupported, "Tasks cannot be limited: " + host.limit};
  if (!host.isolate.empty())
    return core::Error{core::Errc::unsupported, "Tasks cannot be isolated: " + host.isolate};
  return find_runtime();
}

const core::Result<Runtime>& Hub::runtime() {
  if (!runtime_) runtime_.emplace(detect_runtime());
  return *runtime_;
}

net::uv::Worker& Hub::worker(const std::string& id) {
  auto& one = workers_[std::hash<std::string>()(id) % workers_.size()];
  if (!one) one.emplace(loop_, net::uv::Worker::Options{.name = "containers", .queue_max = 65536});
  return *one;
}

void Hub::release(const std::string& id, std::function<void()> done) {
  const auto released = [log = log_, id, firewall = containers_.firewall(),
                         done = std::move(done)](const core::Status& status) {
    if (status.ok() && firewall != nullptr) firewall->detach(id);
    if (!status.ok())
      LOG(log, warn, "cannot remove a container; will retry", {"container", id}, {"error", status.error()});
    done();
  };
  worker(id).submit_or_defer([this, id] { return containers_.release(id); }, released);
}

// A container that runs without a task is ended with the other orphans, at the agent's start.
void Hub::on_timer() {
  timer_.arm(loop_.now() + kSweepEvery);
  for (const auto& id : containers_.ids())
    if (!claimed_.contains(id) && !containers_.is_running(id)) release(id, [] {});
  if (!runtime_ || runtime_->ok()) return;
  const auto before = runtime_->error().detail;
  if (const auto& now = runtime_.emplace(detect_runtime()); now.ok() || now.error().detail != before)
    for (const auto& changed : followers_) changed();
}

}  // namespace agent::client::oci
