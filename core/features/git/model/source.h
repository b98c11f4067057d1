// SPDX-License-Identifier: MPL-2.0
// The record of a repository that the cluster follows, with all that it has deployed from it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/base/id.h"
#include "core/base/time.h"
#include "core/model/record.h"

namespace core::git {

struct PreviewSettings {
  std::string domain = {};  // "preview.example.com"; empty: no previews
  std::string branches = "*";
  std::uint64_t most = 5, memory_mb = 1024;
  Duration ttl = 168h;  // after the last push
  bool is_public = false;
  bool copies_data = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Domain", &PreviewSettings::domain);
    visit("Branches", &PreviewSettings::branches);
    visit("Max", &PreviewSettings::most);
    visit("MemoryMB", &PreviewSettings::memory_mb);
    visit("TTL", &PreviewSettings::ttl);
    visit("Public", &PreviewSettings::is_public);
    visit("CopyData", &PreviewSettings::copies_data);
  }
  friend bool operator==(const PreviewSettings&, const PreviewSettings&) = default;
};

struct Settings {
  std::string url = {}, branch = "main";
  std::string ns = {};  // of production
  std::vector<std::string> files =
      {};  // Compose files, from the top of the repository; empty: the usual ones
  std::vector<std::string> volumes = {};  // patterns of host volumes that it may mount, besides NAME_*
  Duration poll = 30s, build_time = 30min;
  std::uint64_t build_memory_mb = 2048;
  PreviewSettings previews = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("URL", &Settings::url);
    visit("Branch", &Settings::branch);
    visit("Namespace", &Settings::ns);
    visit("Files", &Settings::files);
    visit("Volumes", &Settings::volumes);
    visit("Poll", &Settings::poll);
    visit("BuildTime", &Settings::build_time);
    visit("BuildMemoryMB", &Settings::build_memory_mb);
    visit("Previews", &Settings::previews);
  }
  friend bool operator==(const Settings&, const Settings&) = default;
};

struct Commit {
  std::string id = {}, subject = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Commit::id);
    visit("Subject", &Commit::subject);
  }
  friend bool operator==(const Commit&, const Commit&) = default;
};

// The newest commit of a branch.
struct Head {
  std::string branch = {};
  Commit commit = {};
  Timestamp pushed = {};  // when the leader learned of it; for a branch from before, the commit's time
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Branch", &Head::branch);
    visit("Commit", &Head::commit);
    visit("Pushed", &Head::pushed);
  }
  friend bool operator==(const Head&, const Head&) = default;
};

enum class Outcome : std::uint8_t {
  running,
  deployed,
  // Only the owner deploys these commits again.
  refused,
  build_failed,
  deploy_failed,
  timed_out,
  stopped,
  reverted,
  // These are no fault of the commit.
  interrupted,
  superseded
};
constexpr std::array<std::string_view, 10> words(Outcome) {
  return {"running",   "deployed", "refused",  "build failed", "deployment failed",
          "timed out", "stopped",  "reverted", "interrupted",  "superseded"};
}

struct Run {
  std::uint64_t number = 0, attempt = 1;
  Commit commit = {};
  Outcome outcome = Outcome::running;
  Timestamp began = {}, ended = {};
  Index index = {};         // of the state when its first attempt began
  bool registered = false;  // the project has had a version of its commit
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Number", &Run::number);
    visit("Attempt", &Run::attempt);
    visit("Commit", &Run::commit);
    visit("Outcome", &Run::outcome);
    visit("Began", &Run::began);
    visit("Ended", &Run::ended);
    visit("Index", &Run::index);
    visit("Registered", &Run::registered);
  }
  friend bool operator==(const Run&, const Run&) = default;
};

// A branch, and the project that it is deployed as: production, or a preview.
struct Target {
  std::string cache = {};  // a UUID, which names its folder on the nodes that build
  std::string branch = {};
  std::string label = {};  // of a preview: its branch as a part of domains and names
  std::string ns = {}, project = {};
  std::vector<Run> runs = {};  // newest first
  std::string order = {};      // of the newest run, encoded (order.h)
  NodeId builder = {};         // the node with the newest cache
  bool again = false;          // the owner has asked for another run
  std::string confirmed = {};  // the beginning of the commit that the owner has confirmed (confirmation.h)
  bool ending = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Cache", &Target::cache);
    visit("Branch", &Target::branch);
    visit("Label", &Target::label);
    visit("Namespace", &Target::ns);
    visit("Project", &Target::project);
    visit("Runs", &Target::runs);
    visit("Order", &Target::order);
    visit("Builder", &Target::builder);
    visit("Again", &Target::again);
    visit("Ending", &Target::ending);
    visit("Confirmed", &Target::confirmed, kLevel7, kOmittedIfUnused);
  }
  bool is_preview() const { return !label.empty(); }
  bool is_running() const { return !runs.empty() && runs.front().outcome == Outcome::running; }
  friend bool operator==(const Target&, const Target&) = default;
};

struct Source {
  static constexpr model::RecordPlace kPlace{.prefix = "git/source/"};
  std::string name = {};  // also of production's project
  Settings settings = {};
  std::uint64_t revision = 0;  // rises when the owner changes the settings or asks for a run
  std::string cache = {};      // of the job that polls
  std::string public_key = {}, known_hosts = {};
  bool has_token = false;
  std::string webhook_secret = {};  // it can only make the cluster poll
  std::string preview_login = {};   // a line of htpasswd
  Timestamp poked = {};             // by the webhook or the owner
  std::vector<Head> heads = {};     // of production's branch, and of those that may get a preview
  bool surveyed = false;            // `heads` is from a poll of this revision; no run begins before that
  bool crowded = false;             // further branches were left out
  std::string error = {};           // of the last poll
  Timestamp failing_since = {};
  Target production = {};
  std::vector<Target> previews = {};
  bool ending = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Source::name);
    visit("Settings", &Source::settings);
    visit("Revision", &Source::revision);
    visit("Cache", &Source::cache);
    visit("PublicKey", &Source::public_key);
    visit("KnownHosts", &Source::known_hosts);
    visit("HasToken", &Source::has_token);
    visit("WebhookSecret", &Source::webhook_secret);
    visit("PreviewLogin", &Source::preview_login);
    visit("Poked", &Source::poked);
    visit("Heads", &Source::heads);
    visit("Surveyed", &Source::surveyed);
    visit("Crowded", &Source::crowded);
    visit("Error", &Source::error);
    visit("FailingSince", &Source::failing_since);
    visit("Production", &Source::production);
    visit("Previews", &Source::previews);
    visit("Ending", &Source::ending);
  }
  // Null if there is none. A preview that is ending is no target.
  const Head* head(std::string_view branch) const;
  const Target* target(std::string_view branch) const;
  Target* target(std::string_view branch);
  friend bool operator==(const Source&, const Source&) = default;
};

model::Record record_of(const Source& source);
inline constexpr std::size_t kShortCommitDigits = 8;
// "1a2b3c4d Fix the cart"
std::string describe(const Commit& commit);

}  // namespace core::git
