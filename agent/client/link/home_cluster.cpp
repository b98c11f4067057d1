// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/home_cluster.h"

#include <utility>

#include "store/replace_file.h"

namespace agent::client {
namespace {

constexpr std::size_t kIdBytesMax = 256;

core::Result<std::string> read_id(store::Env& env, const std::string& path) {
  TRY(const auto there, env.exists(path));
  if (!there) return std::string();
  TRY(auto file, env.open(path, store::Open::read));
  TRY(const auto size, file->size());
  if (size > kIdBytesMax)
    return core::Error{core::Errc::corrupt, path + ": does not contain a valid cluster ID"};
  TRY(auto text, file->read_exactly(0, static_cast<std::size_t>(size)));
  text.resize(text.find_last_not_of(" \t\r\n") + 1);
  return text;
}

}  // namespace

HomeCluster::HomeCluster(store::Env& env, std::string path, OwnServer own_server, core::Logger logger)
    : env_(&env),
      path_(std::move(path)),
      own_server_(std::move(own_server)),
      log_(logger),
      refusals_(std::move(logger), "a server of another cluster is refused") {}

core::Result<HomeCluster> HomeCluster::open(store::Env& env, const std::string& directory,
                                            OwnServer own_server, core::Logger logger) {
  HomeCluster home(env, directory + "/cluster-id", std::move(own_server), std::move(logger));
  TRY(home.id_, read_id(env, home.path_));
  return home;
}

std::string HomeCluster::id() const { return id_.empty() && own_server_ ? own_server_() : id_; }

void HomeCluster::joined(const std::string& cluster) {
  if (!cluster.empty() && id_.empty() && (id().empty() || cluster == id())) move_to(cluster);
}

void HomeCluster::move_to(const std::string& cluster) {
  id_ = cluster;
  LOG(log_, info, "this client belongs to a cluster", {"cluster", id_});
  const auto written = store::replace_file(*env_, path_, id_ + "\n");
  if (!written.ok())
    LOG(log_, error, "cannot store the id of this client's cluster", {"error", written.error()});
}

core::Status HomeCluster::judge(const net::uv::Address& server, const std::string& cluster,
                                core::Instant now) {
  if (id().empty() || cluster == id()) return core::ok_status();
  if (cluster.empty())
    return core::Error{core::Errc::unavailable,
                       "the server at " + net::uv::to_string(server) +
                           " belongs to no cluster yet, and this client to cluster " + id()};
  // An operator may have removed the file to let the client join another cluster.
  if (const auto kept = env_->exists(path_); kept.ok() && !*kept) {
    id_.clear();
    joined(cluster);
    if (cluster == id()) return core::ok_status();
  }
  const core::Error refusal{core::Errc::denied,
                            "this client belongs to cluster " + id() + ", and the server at " +
                                net::uv::to_string(server) + " to cluster " + cluster +
                                "; if the client is meant to move there, remove " + path_};
  refusals_.note(server.ip, refusal, now);
  return refusal;
}

}  // namespace agent::client
