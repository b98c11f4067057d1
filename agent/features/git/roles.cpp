// SPDX-License-Identifier: MPL-2.0
// A node's care for its builds: it applies `node allow builds`, and deletes the caches of branches that are
// gone.
#include <algorithm>
#include <filesystem>

#include "agent/client/client_role.h"
#include "agent/client/feature_role.h"
#include "agent/client/link/server_link.h"
#include "agent/client/node_driver.h"
#include "agent/client/posix.h"
#include "agent/config/config.h"
#include "agent/feature_table.h"
#include "agent/features/git/driver.h"
#include "agent/features/git/stages.h"
#include "core/features/git/server/commands.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::git {
namespace {

class BuildsRole final : public client::FeatureRole {
 public:
  BuildsRole(const client::RoleContext& context, client::NodeAdditions&)
      : loop_(context.loop),
        link_(context.link),
        folder_(context.config.client.state_dir + "/" + core::git::kBuildsFolder) {}

  void attach(const client::NodeParts& node) override {
    driver_ = dynamic_cast<GitDriver*>(node.driver.driver_named(core::git::kDriver));
  }
  void detach() override { driver_ = nullptr; }
  void reload() const {
    if (driver_ != nullptr) driver_->reload();
  }

  // The caches are listed before the question, so that none is taken for unused that is newer than the
  // answer.
  void on_input(const core::client::Input& input) override {
    if (asking_ || !std::holds_alternative<core::client::HeartbeatAnswered>(input)) return;
    auto caches = client::posix::list(folder_);
    std::erase_if(caches, [](const std::string& name) { return !core::is_uuid(name); });
    if (caches.empty()) return;
    asking_ = true;
    link_.ask(core::server::ListBuildCaches{}, std::chrono::seconds(30),
              lifetime_.guard([this, caches](const core::Result<core::Bytes>& answer) {
                remove_unused(caches, answer);
              }));
  }

 private:
  // Caches go before the node refuses images, which it does with a tenth free.
  bool is_disk_short() const {
    std::error_code failed;
    const auto space = std::filesystem::space(folder_, failed);
    return !failed && space.available < space.capacity / 8;
  }

  void remove_unused(std::vector<std::string> caches, const core::Result<core::Bytes>& answer) {
    const auto used = answer.ok() ? core::from_json<std::vector<std::string>>(*answer) : answer.error();
    if (!is_disk_short())
      std::erase_if(
          caches, [&](const std::string& name) { return !used.ok() || std::ranges::count(*used, name) > 0; });
    asking_ = !caches.empty();
    if (!asking_) return;
    if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "build-caches"});
    const auto remove = [folder = folder_, caches] {
      for (const auto& name : caches) remove_cache(folder + "/" + name);
      return core::ok_status();
    };
    asking_ =
        worker_->submit(remove, net::uv::Done<core::Unit>([this](const core::Status&) { asking_ = false; }))
            .ok();
  }

  net::uv::Loop& loop_;
  client::ServerLink& link_;
  std::string folder_;
  GitDriver* driver_ = nullptr;
  bool asking_ = false;
  std::optional<net::uv::Worker> worker_;
  net::uv::Lifetime lifetime_;
};

class BuildsReloader final : public agent::FeatureRole {
 public:
  explicit BuildsReloader(client::ClientRole* client) : client_(client) {}
  void reload(const config::Config&) override {
    if (const auto* role = client_ != nullptr ? client::find_role<BuildsRole>(client_->node()) : nullptr)
      role->reload();
  }

 private:
  client::ClientRole* client_;
};

std::unique_ptr<agent::FeatureRole> start_builds_reloader(const AgentParts& parts, const core::Logger&) {
  return std::make_unique<BuildsReloader>(parts.client);
}

std::unique_ptr<client::Driver> make_git_driver(net::uv::Loop& loop, client::Launcher& launcher,
                                                const config::Config& config) {
  return std::make_unique<GitDriver>(loop, launcher, config.client.state_dir);
}

}  // namespace

extern const agent::FeatureTable kGitAgentTable{.start_role = start_builds_reloader};
extern const client::FeatureTable kGitClientTable{.make_role = client::make_role<BuildsRole>,
                                                  .helper = {kStagesHelper, stages_main},
                                                  .make_driver = make_git_driver};

}  // namespace agent::git
