// SPDX-License-Identifier: MPL-2.0
// The commands, the request and the query about followed repositories.
#pragma once

#include "core/features/git/model/api.h"
#include "core/server/commands/commands.h"
#include "core/server/queries/query.h"

namespace core::server {

// Stores a repository, or new settings for it. The secrets that a stored one has already are not replaced.
struct FollowRepository {
  static constexpr const char* kName = "Git.Follow";
  static constexpr std::uint16_t kMethod = 140;
  static constexpr FeatureLevel kSince = kLevel6;
  std::string name = {};
  git::FollowRequest request = {};
  std::string private_key = {}, public_key = {}, webhook_secret = {}, preview_login = {};
  // The server that was asked encrypts the key and the token, and clears them.
  model::SealedItems sealed_key = {}, sealed_token = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &FollowRepository::name);
    visit("Request", &FollowRepository::request);
    visit("PrivateKey", &FollowRepository::private_key);
    visit("PublicKey", &FollowRepository::public_key);
    visit("WebhookSecret", &FollowRepository::webhook_secret);
    visit("PreviewLogin", &FollowRepository::preview_login);
    visit("SealedKey", &FollowRepository::sealed_key);
    visit("SealedToken", &FollowRepository::sealed_token);
  }
};

enum class GitVerb : std::uint8_t { poll, deploy, unfollow };
constexpr std::array<std::string_view, 3> words(GitVerb) { return {"poll", "deploy", "unfollow"}; }

struct ChangeRepository {
  static constexpr const char* kName = "Git.Change";
  static constexpr std::uint16_t kMethod = 141;
  static constexpr FeatureLevel kSince = kLevel6;
  std::string name = {};
  GitVerb verb = GitVerb::poll;
  std::string branch = {};     // to deploy; empty: production's
  std::string confirmed = {};  // as in git::Target
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ChangeRepository::name);
    visit("Verb", &ChangeRepository::verb);
    visit("Branch", &ChangeRepository::branch);
    visit("Confirmed", &ChangeRepository::confirmed);
  }
};

struct ReportBranches {
  static constexpr const char* kName = "Git.ReportBranches";
  static constexpr std::uint16_t kMethod = 142;
  static constexpr FeatureLevel kSince = kLevel6;
  std::string name = {};
  git::BranchReport report = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ReportBranches::name);
    visit("Report", &ReportBranches::report);
  }
};

// Answered by the names of the caches that are in use, as a JSON list.
struct ListBuildCaches {
  static constexpr const char* kName = "Git.ListCaches";
  static constexpr std::uint16_t kMethod = 143;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ListBuildCaches::node);
    visit("SecretID", &ListBuildCaches::secret_id);
  }
};

// Answered by a list of git::SourceReport.
struct GetRepositories {
  static constexpr QueryInfo kInfo{"git-sources", "git.status", ReadFrom::view, Topic::records};
  std::string name = {};  // empty: all
  WallTime now = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &GetRepositories::name);
    visit("Now", &GetRepositories::now);
  }
};

Result<Prepared> prepare(FollowRepository&& command, Setting& s);
Result<Prepared> prepare(ChangeRepository&& command, Setting& s);
Result<Prepared> prepare(ReportBranches&& command, Setting& s);
Result<QueryAnswer> view_answer(const model::StateView& view, const GetRepositories& asked, const Query&);
std::vector<std::string> build_caches_in_use(const model::StateView& view);

// Stores the record, unless it has changed since `view`.
model::RecordsChanged storing_source(const git::Source& source, const model::StateView& view);
// Adds a namespace, on condition that it does not exist.
void add_git_namespace(const std::string& name, std::string description, model::RecordsChanged& out);

}  // namespace core::server
