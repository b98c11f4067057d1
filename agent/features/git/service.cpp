// SPDX-License-Identifier: MPL-2.0
// What a server does for repositories outside of core: it encrypts logins, and tells nodes which caches to
// keep.
#include <utility>

#include "agent/server/feature_table.h"
#include "agent/server/node_requests.h"
#include "core/features/git/model/names.h"
#include "core/features/git/server/commands.h"

namespace agent::server {
namespace {

using core::server::FollowRepository;
using core::server::ListBuildCaches;

class GitService final : public FeatureService {
 public:
  explicit GitService(ServerDriver& driver) : driver_(driver) {}

  bool answer(std::uint16_t method, core::ByteView body, net::uv::Done<core::Bytes>& done) override {
    if (method != ListBuildCaches::kMethod) return false;
    answer_from_current_state<ListBuildCaches>(
        driver_, body, std::move(done), [](const core::model::StateView& view, const ListBuildCaches&) {
          return core::Result<core::Bytes>(core::to_json(core::server::build_caches_in_use(view)));
        });
    return true;
  }

 private:
  ServerDriver& driver_;
};

std::unique_ptr<FeatureService> make_git_service(const ServiceParts& parts) {
  return std::make_unique<GitService>(parts.driver);
}

bool has_git_login(const core::server::Command& command) { return command.is<FollowRepository>(); }

core::Result<core::server::Command> with_sealed_git_login(core::server::Command command,
                                                          const SealItems& seal) {
  auto& follow = *command.get_if<FollowRepository>();
  auto& request = follow.request;
  const core::model::Items key{{"key", std::exchange(follow.private_key, {})}};
  const core::model::Items token{{"username", std::exchange(request.username, {})},
                                 {"token", std::exchange(request.token, {})}};
  TRY(core::model::check_variable_items(token));
  TRY(follow.sealed_key, seal(core::git::key_variable(follow.name), core::to_json(key)));
  follow.sealed_token = {};
  if (!token.at("token").empty()) {
    TRY(follow.sealed_token, seal(core::git::token_variable(follow.name), core::to_json(token)));
  }
  return command;
}

}  // namespace

extern const FeatureTable kGitServerTable{
    .make_service = make_git_service, .has_secrets = has_git_login, .seal_secrets = with_sealed_git_login};

}  // namespace agent::server
