// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/fetch_step.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/artifacts/fetch.h"
#include "agent/client/posix.h"
#include "agent/client/users.h"
#include "core/base/digests/digest.h"
#include "core/base/text/url_login.h"
#include "core/client/task_events.h"
#include "core/model/job/artifact_source.h"
#include "core/model/job/containers.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

constexpr const char* kDone = "artifacts";  // in the task's control directory: one line per fetched artifact

core::model::Artifact replaced(const core::model::Artifact& artifact, const core::client::TaskEnv& env) {
  auto out = artifact;
  out.source = env.replace(out.source);
  out.mode = env.replace(out.mode);
  out.destination = env.replace(out.destination);
  for (auto* texts : {&out.options, &out.headers})
    for (auto& [name, value] : *texts) value = env.replace(value);
  return out;
}

// Files of the node are read by a user that owns nothing: as nobody, the process could read what other tasks
// have written. Downloads need a user with an entry, for ssh.
Result<Identity> fetcher_of(const core::model::ArtifactSource& source) {
  if (is_on_node(source)) return Identity{kUnprivilegedId, kUnprivilegedId, {}};
  return find_user("nobody");
}

// The owner of the fetched files.
Result<std::optional<Identity>> owner_of(const TaskSpec& spec, const core::model::Artifact& artifact) {
  if (::geteuid() != 0) return std::optional<Identity>();
  const auto user = artifact.chown.value_or(false) ? spec.env.replace(spec.task->user) : std::string();
  // As in Nomad they are root's. A task that runs as a user of this host may change them.
  const auto& driver = spec.task->driver;
  const bool for_root =
      core::model::is_container_driver(driver) || (driver == "raw_exec" && spec.task->user.empty());
  TRY(auto identity, find_user(!user.empty() ? user : for_root ? "0" : "nobody"));
  return std::optional(std::move(identity));
}

std::string mark_of(const core::model::Artifact& artifact) {
  return core::to_hex(core::digest({core::to_json(artifact)}));
}

// Where the artifact is kept for the next allocation, below a task's control directory. Its destination may
// differ between the two.
std::string cache_name(core::model::Artifact artifact, const TaskSpec& spec) {
  artifact.destination.clear();
  return "/prefetched/" + to_string(spec.alloc->job->job_modify_index) + "-" + mark_of(artifact);
}

SetupFailure failure_of(const std::string& text, bool again, core::WallTime at) {
  auto why = core::with_origins_only(text);
  // A source without a scheme may have a key or a token in its query too.
  for (auto at = why.find('?'); at != std::string::npos; at = why.find('?', at + 1))
    why.erase(at + 1, why.find_first_of(" '\"", at) - at - 1);
  return {.error = {Errc::unavailable, why},
          .recoverable = again,
          .event = core::client::events::artifact_failed(why, at)};
}

class FetchStep final : public SetupStep {
 public:
  FetchStep(net::uv::Loop& loop, const FetchOptions& options, const TaskSpec& spec, SetupOutlets outlets)
      : loop_(loop),
        options_(options),
        control_dir_(spec.dirs.control),
        prefetching_(spec.prefetching),
        outlets_(std::move(outlets)) {
    if (!prefetching_) read_done();
    auto planned = plan(spec);
    if (planned.ok() && !orders_.empty()) outlets_.tell("Downloading Artifacts", "");
    loop_.defer(lifetime_.guard([this, planned] {
      if (!planned.ok()) return finish(failure_of(planned.error().detail, false, loop_.wall()));
      go_on();
    }));
  }
  ~FetchStep() override {
    if (process_) (void)process_->kill(SIGKILL);
  }

 private:
  struct Order {
    FetchOrder order;  // contains one artifact
    std::string mark;
    std::string name;  // for errors: its position in the task, since the path of its URL may be a secret
  };

  void read_done() {
    const auto text = posix::read_file(control_dir_ + "/" + kDone);
    if (!text.ok()) return;
    for (std::string_view rest = *text; !rest.empty();) {
      const auto line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
      done_.emplace(line);
    }
  }

  Status plan(const TaskSpec& spec) {
    std::size_t number = 0;
    for (const auto& written : spec.task->artifacts) {
      ++number;
      auto artifact = replaced(written, spec.env);
      auto mark = mark_of(artifact);
      if (done_.contains(mark)) continue;
      if (prefetching_ && !is_known_beforehand(core::to_json(written), core::to_json(artifact))) continue;
      const auto cached =
          !prefetching_ && spec.previous_control.empty()
              ? ""
              : (prefetching_ ? control_dir_ : spec.previous_control) + cache_name(artifact, spec);
      TRY(const auto source, core::model::parse_artifact_source(artifact.source, artifact.options));
      const bool names_file =
          artifact.mode == core::model::ArtifactMode::file && !artifact.destination.ends_with('/');
      TRY(artifact.destination, host_path(spec.dirs, spec.own_root, artifact.destination));
      if (artifact.mode == core::model::ArtifactMode::file && !names_file) artifact.destination += "/";
      TRY(const auto owner, owner_of(spec, artifact));
      FetchOrder order{.artifacts = {std::move(artifact)},
                       .task_dir = spec.dirs.task,
                       .shared_dir = spec.dirs.shared,
                       .isolated_root = {},
                       .hidden = options_.hidden,
                       .uid = {},
                       .gid = {},
                       .owner_uid = {},
                       .owner_gid = {},
                       .limits = limits_for(source.getter, options_.limits),
                       .cached = cached,
                       .prefetch = prefetching_};
      if (options_.isolate)
        order.isolated_root = control_dir_ + (prefetching_ ? "/prefetched/root" : "/root");
      if (owner) {
        TRY(const auto fetcher, fetcher_of(source));
        order.uid = fetcher.uid, order.gid = fetcher.gid;
        order.owner_uid = owner->uid, order.owner_gid = owner->gid;
      }
      orders_.push_back({std::move(order), std::move(mark), "artifact " + std::to_string(number)});
    }
    return core::ok_status();
  }

  void go_on() {
    if (next_ == orders_.size()) return finish({});
    if (const auto begun = begin(orders_[next_].order); !begun.ok())
      finish(failure_of(begun.error().detail, true, loop_.wall()));
  }

  Status begin(const FetchOrder& order) {
    unread_.clear();
    TRY(auto in, net::uv::pipe_to_child(loop_));
    TRY(auto out, net::uv::pipe_from_child(loop_));
    net::uv::ProcessOptions process;
    process.file = options_.file;
    process.args = {"nomad", "artifacts"};
    process.env = fetching_environment();
    process.cwd = "/";
    process.stdio = {in.theirs.number(), out.theirs.number(), -1};
    process.detached = true;  // it must not get signals from a terminal
    TRY(auto started, net::uv::Process::spawn(loop_, process, [](net::uv::ProcessExit) {}));
    process_.emplace(std::move(started));
    words_.emplace(std::move(out.ours));
    words_->read([this](core::ByteView bytes) { unread_ += bytes; }, [this](Status) { on_end(); });
    order_.emplace(std::move(in.ours));
    order_->write(core::to_compact_json(order),
                  lifetime_.guard([this](const Status&) { order_.reset(); }));  // so that it starts
    return core::ok_status();
  }

  // The process has closed its output.
  void on_end() {
    const auto word = read_word();
    const auto& order = orders_[next_];
    if (!word.ok())
      return finish(failure_of("the process that fetches " + order.name + " was killed", true, loop_.wall()));
    if (!word->error.empty())
      return finish(
          failure_of("failed to download " + order.name + ": " + word->error, word->again, loop_.wall()));
    done_.insert(order.mark);
    if (const auto marked = prefetching_ ? core::ok_status() : write_done(); !marked.ok())
      return finish(failure_of(marked.error().detail, true, loop_.wall()));
    ++next_;
    loop_.defer(lifetime_.guard([this] { go_on(); }));  // the stream that calls this is about to be replaced
  }

  Result<FetchWord> read_word() const {
    TRY(const auto document, core::json::parse(unread_));
    FetchWord word;
    TRY(core::decode(document.root(), word));
    return word;
  }

  Status write_done() const {
    std::string text;
    for (const auto& mark : done_) text += mark + "\n";
    TRY(posix::make_directories(control_dir_, 0700));
    return posix::replace_file(control_dir_, kDone, text, false);
  }

  // Must be the last call of its caller: `done` may destroy this object.
  void finish(std::optional<SetupFailure> failure) {
    const auto done = outlets_.done;
    done(std::move(failure));
  }

  net::uv::Loop& loop_;
  const FetchOptions& options_;
  std::string control_dir_;
  bool prefetching_;
  SetupOutlets outlets_;
  std::set<std::string> done_;  // of fetched artifacts
  std::vector<Order> orders_;
  std::size_t next_ = 0;
  core::Bytes unread_;
  std::optional<net::uv::Process> process_;
  std::optional<net::uv::Stream> order_, words_;
  net::uv::Lifetime lifetime_;
};

}  // namespace

FetchLimits limits_for(core::model::Getter getter, const config::ArtifactSettings& settings) {
  using core::model::Getter;
  const auto limit = [](std::uint64_t given) { return given == 0 ? UINT64_MAX : given; };
  FetchLimits out;
  if (getter == Getter::http) out.time = settings.http_read_timeout.value_or(out.time);
  if (getter == Getter::git) out.time = settings.git_timeout.value_or(out.time);
  if (getter == Getter::s3) out.time = settings.s3_timeout.value_or(out.time);
  if (getter == Getter::http && !settings.http_max_size.empty())
    out.bytes = limit(settings.http_max_size.bytes().value());
  if (!settings.decompression_size_limit.empty())
    out.unpacked_bytes = limit(settings.decompression_size_limit.bytes().value());
  if (settings.decompression_file_count_limit)
    out.files = limit(static_cast<std::uint64_t>(*settings.decompression_file_count_limit));
  return out;
}

MakeStep fetch_artifacts(net::uv::Loop& loop, FetchOptions options) {
  for (auto& path : options.hidden)  // the fetching process has another working directory
    if (auto exact = paths::exact_path({path, ""}); exact.ok()) path = std::move(*exact);
  return [&loop, options = std::make_shared<const FetchOptions>(std::move(options))](
             TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    if (spec.task->artifacts.empty()) return nullptr;
    return std::make_unique<FetchStep>(loop, *options, spec, std::move(outlets));
  };
}

Result<std::string> host_path(const TaskDirs& dirs, bool has_own_root, const std::string& path) {
  const auto is_below = [](const std::string& what, const std::string& directory) {
    return (what + "/").starts_with(directory + "/");
  };
  std::string whole;
  if (!has_own_root && (is_below(path, dirs.task) || is_below(path, dirs.shared)))
    whole = path;
  else if (has_own_root && is_below(path, "/alloc"))
    whole = dirs.shared + path.substr(6);
  else
    whole = dirs.task + "/" + path;
  std::vector<std::string> way;
  for (std::string_view rest = whole; !rest.empty();) {
    const auto part = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(part.size() + 1, rest.size()));
    if (part.empty() || part == ".") continue;
    if (part != "..")
      way.emplace_back(part);
    else if (!way.empty())
      way.pop_back();
  }
  std::string out;
  for (const auto& part : way) out += "/" + part;
  if (is_below(out, dirs.task) || is_below(out, dirs.shared)) return out;
  return Error{Errc::denied, "the path " + core::quoted(path) + " escapes the task's directory"};
}

}  // namespace agent::client
