// SPDX-License-Identifier: MPL-2.0
// What the leader tells a task of the driver `git` to do, and how the task says what came of it.
#pragma once

#include "core/base/result.h"
#include "core/features/git/model/source.h"

namespace core::git {

inline constexpr const char* kNamespace = "nomad-git";
inline constexpr const char* kDriver = "git";
inline constexpr const char* kOrderOption = "order";
// In a client's state directory: the folder with the caches, and the file in it that allows builds.
inline constexpr const char *kBuildsFolder = "builds", *kBuildsAllowedFile = "allowed";
inline constexpr const char* kBuildPrograms[] = {"git", "ssh", "buildah"};

// What a preview may have, and gets.
struct PreviewRules {
  std::string label = {}, domain = {};
  std::string login = {};  // empty: it is public
  std::uint64_t memory_mb = 0;
  std::string production_ns = {};
  bool copies_data = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Label", &PreviewRules::label);
    visit("Domain", &PreviewRules::domain);
    visit("Login", &PreviewRules::login);
    visit("MemoryMB", &PreviewRules::memory_mb);
    visit("ProductionNamespace", &PreviewRules::production_ns);
    visit("CopyData", &PreviewRules::copies_data);
  }
};

struct Order {
  std::string source = {}, cache = {};
  std::uint64_t memory_mb = 0;
  // The rest is only for a run.
  std::uint64_t run = 0, attempt = 0;  // 0: poll the repository
  std::string url = {}, known_hosts = {}, branch = {};
  bool has_token = false;
  Commit commit = {};
  std::string ns = {}, project = {};
  std::vector<std::string> files = {}, volumes = {};
  Index began = {};  // as in the Run
  Duration build_time{};
  std::optional<PreviewRules> preview = {};
  bool confirmed = false;  // see confirmation.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Source", &Order::source);
    visit("Cache", &Order::cache);
    visit("MemoryMB", &Order::memory_mb);
    visit("Run", &Order::run);
    visit("Attempt", &Order::attempt);
    visit("URL", &Order::url);
    visit("KnownHosts", &Order::known_hosts);
    visit("Branch", &Order::branch);
    visit("HasToken", &Order::has_token);
    visit("Commit", &Order::commit);
    visit("Namespace", &Order::ns);
    visit("Project", &Order::project);
    visit("Files", &Order::files);
    visit("Volumes", &Order::volumes);
    visit("Began", &Order::began);
    visit("BuildTime", &Order::build_time);
    visit("Preview", &Order::preview);
    visit("Confirmed", &Order::confirmed);
  }
};

// Base64, so that no node takes a `${` in the name of a branch for a variable.
std::string encode_order(const Order& order);
Result<Order> decode_order(std::string_view text);
PreviewRules rules_of(const Source& source, const Target& preview);

// The exit code of a run's task. A code that is no outcome's stands for `interrupted`.
int exit_code_of(Outcome outcome);
Outcome outcome_of(std::int64_t exit_code);

// Where the stages of a run find things. Each stage sees only what it needs (agent/features/git/stages.cpp).
inline constexpr const char *kCheckoutPath = "/src", *kStoragePath = "/storage", *kPlanPath = "/plan",
                            *kImagesPath = "/images", *kSocketPath = "/run/api.sock";

}  // namespace core::git
