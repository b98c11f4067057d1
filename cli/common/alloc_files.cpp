// SPDX-License-Identifier: MPL-2.0
#include "cli/common/alloc_files.h"

#include <algorithm>

#include "cli/common/alloc_stub.h"
#include "cli/lookup.h"
#include "core/base/fields.h"
#include "core/base/text/base64.h"
#include "core/model/node/advertised.h"
#include "core/model/node/node.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;
using core::model::Allocation;

constexpr std::int64_t kLinesByDefault = 10;
constexpr std::int64_t kBytesPerLine = 120;
// A frame carries 64 KiB, and one read may deliver several. If more than this is pending, the stream is
// malformed.
constexpr std::size_t kPendingBytesMax = 4 << 20;

core::Result<core::AllocId> of_job(const Api& api, const std::string& typed, const std::string& group) {
  TRY(const auto job, resolve(api, kJobs, typed));
  TRY(const auto reply, api.get("/v1/job/" + path_id(job) + "/allocations", {{"all", "false"}}));
  std::vector<AllocStub> allocs;
  if (!reply.body.root().is_null()) TRY(core::decode(reply.body.root(), allocs));
  std::erase_if(allocs, [&](const AllocStub& alloc) {
    return alloc.failed_placement() || (!group.empty() && alloc.task_group != group);
  });
  const auto better = [](const AllocStub& a, const AllocStub& b) {
    const auto runs = [](const AllocStub& alloc) { return alloc.client_status == "running"; };
    return std::pair(runs(a), a.create_index) < std::pair(runs(b), b.create_index);
  };
  const auto best = std::max_element(allocs.begin(), allocs.end(), better);
  if (best == allocs.end()) return Error{Errc::not_found, "No allocations of job \"" + job + "\" found"};
  return best->id;
}

// The length of the JSON object at the beginning of `text`; no value while it is incomplete.
std::optional<std::size_t> object_end(std::string_view text) {
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quoted) {
      if (c == '\\')
        ++i;
      else if (c == '"')
        quoted = false;
    } else if (c == '"') {
      quoted = true;
    } else if (c == '{') {
      ++depth;
    } else if (c == '}' && --depth == 0) {
      return i + 1;
    }
  }
  return std::nullopt;
}

struct FrameText {
  std::string data, event, file;
  std::uint64_t offset = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Data", &FrameText::data);
    visit("File", &FrameText::file);
    visit("FileEvent", &FrameText::event);
    visit("Offset", &FrameText::offset);
  }
};

// Behind a firewall that drops packets, a request would wait for long before it fails.
bool answers_soon(const Api& agent) {
  const auto url = agent.url();
  return url.ok() &&
         net::http::fetch(
             *url, {.target = "/v1/agent/health", .tls = agent.tls(), .timeout = std::chrono::seconds(1)})
             .ok();
}

}  // namespace

core::Result<Allocation> find_alloc(const Api& api, const std::string& typed, bool by_job,
                                    const std::string& group) {
  core::AllocId id;
  if (by_job) {
    TRY(id, of_job(api, typed, group));
  } else {
    if (typed.size() == 1) return Error{Errc::invalid, "Alloc ID must contain at least two characters."};
    TRY(id.text, resolve(api, kAllocs, typed));
  }
  auto reply = api.get("/v1/allocation/" + path_id(id.text));
  if (!reply.ok()) return core::within("Error querying allocation", std::move(reply).error());
  Allocation alloc;
  if (auto decoded = core::decode(reply->body.root(), alloc); !decoded.ok())
    return core::within("Error querying allocation", std::move(decoded).error());
  return alloc;
}

core::Result<std::string> only_task(const Allocation& alloc, bool verbose) {
  if (alloc.task_resources->size() == 1) return alloc.task_resources->begin()->first;
  auto text = "Allocation \"" + shown_id(alloc.id.text, verbose) + "\" is running the following tasks:";
  for (const auto& [name, resources] : *alloc.task_resources) text += "\n  * " + plain_word(name);
  return core::Error{core::Errc::invalid,
                     "Failed to validate task: " + text + "\n\nPlease specify the task."};
}

core::Result<std::optional<Api>> agent_of(const Api& api, const core::NodeId& node) {
  if (api.has_token()) return std::optional<Api>();
  const auto reply = api.get("/v1/node/" + path_id(node.text));
  if (!reply.ok()) return std::optional<Api>();
  core::model::Node found;
  TRY(core::decode(reply->body.root(), found));
  if (found.http_addr.empty() || found.status == core::model::NodeStatus::down) return std::optional<Api>();
  const auto address = (core::model::speaks_https(found) ? "https://" : "http://") + found.http_addr;
  if (address == api.address()) return std::optional<Api>();
  auto direct = api.at(address);
  return answers_soon(direct) ? std::optional<Api>(std::move(direct)) : std::optional<Api>();
}

bool Frames::feed(std::string_view bytes, const std::function<void(const Frame&)>& on_frame) {
  pending_ += bytes;
  if (pending_.size() > kPendingBytesMax) return false;
  std::string_view rest = pending_;
  while (!rest.empty()) {
    if (rest.front() != '{') return false;
    const auto end = object_end(rest);
    if (!end) break;
    FrameText text;
    const auto document = core::json::parse(rest.substr(0, *end));
    if (!document.ok() || !core::decode(document->root(), text).ok()) return false;
    auto data = core::from_base64(text.data);
    if (!data) return false;
    on_frame({.data = std::move(*data),
              .event = std::move(text.event),
              .heartbeat = *end == 2,
              .file = std::move(text.file),
              .offset = text.offset});
    rest.remove_prefix(*end);
  }
  pending_.erase(0, pending_.size() - rest.size());
  return true;
}

std::string_view last_lines(std::string_view text, std::size_t lines) {
  if (lines == 0) return {};
  std::size_t at = text.size();
  if (at > 0 && text[at - 1] == '\n') --at;
  for (; at > 0; --at)
    if (text[at - 1] == '\n' && --lines == 0) return text.substr(at);
  return text;
}

const std::vector<Flag>& Tail::flags() {
  static const std::vector<Flag> kFlags{flag("tail", "Print only the end; by default the last 10 lines."),
                                        cli::number("n", "The number of lines for -tail."),
                                        cli::number("c", "The number of bytes for -tail.")};
  return kFlags;
}

core::Result<Tail> Tail::of(const Call& call) {
  Tail out{.tail = call.has("tail"), .lines = call.number("n", -1), .bytes = call.number("c", -1)};
  TRY(out.complete());
  return out;
}

core::Status Tail::complete() {
  if (lines >= 0 && bytes >= 0)
    return Error{Errc::invalid, "Both -n and -c set: give either a number of lines or a number of bytes"};
  tail = tail || lines >= 0 || bytes >= 0;
  if (lines < 0) lines = kLinesByDefault;
  return core::ok_status();
}

std::int64_t Tail::offset() const { return bytes >= 0 ? bytes : lines * kBytesPerLine; }

bool FramePrinter::take(std::string_view bytes) {
  broken_ = !frames_.feed(bytes, [this](const Frames::Frame& frame) {
    if (!frame.event.empty()) ui_.err("nomad: " + frame.event);
    if (!frame.heartbeat) last_round_ = false;
    if (holding_) {
      held_ += frame.data;
      // The existing end of the file has arrived: either all bytes asked for, or a heartbeat, which is sent
      // when there are no more.
      if (frame.heartbeat || static_cast<std::int64_t>(held_.size()) >= tail_.offset()) release();
    } else {
      print(frame.data);
    }
    if (frame.heartbeat) rest();
  });
  return !broken_ && !unread_ && !done_;
}

void FramePrinter::rest() {
  if (last_round_)
    done_ = true;
  else
    last_round_ = over_ && over_();
}

void FramePrinter::print(std::string_view text) { unread_ = unread_ || !ui_.raw(text); }

core::Status FramePrinter::finish() {
  if (holding_) release();
  if (broken_) return Error{Errc::corrupt, "the agent's response is not a valid stream of file frames"};
  return core::ok_status();
}

void FramePrinter::release() {
  holding_ = false;
  print(last_lines(held_, static_cast<std::size_t>(tail_.lines)));
  held_.clear();
}

}  // namespace cli
