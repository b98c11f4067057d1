// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/pull_progress.h"

#include <algorithm>

#include "core/base/fields.h"

namespace agent::client::docker {
namespace {

constexpr std::size_t kLineBytesMax = 1 << 20;

struct Portion {
  std::uint64_t current = 0, total = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("current", &Portion::current);
    visit("total", &Portion::total);
  }
};

struct PullError {
  std::string message;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("message", &PullError::message);
  }
};

struct PullLine {
  std::string status, id, error;
  Portion detail;
  PullError error_detail;  // newer engines send only this
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("status", &PullLine::status);
    visit("id", &PullLine::id);
    visit("error", &PullLine::error);
    visit("errorDetail", &PullLine::error_detail);
    visit("progressDetail", &PullLine::detail);
  }
};

bool says_any(std::string text, std::initializer_list<std::string_view> words) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return std::any_of(words.begin(), words.end(),
                     [&](std::string_view word) { return text.find(word) != std::string::npos; });
}

}  // namespace

// Decides by the text, because every registry and engine has its own wording and the status is often 500.
core::Error image_error(std::string text, core::Errc code) {
  if (says_any(text, {"does not exist", "not found", "manifest unknown", "no such image", "name unknown",
                      "invalid reference"}))
    code = core::Errc::not_found;
  else if (says_any(text, {"unauthorized", "no basic auth", "denied", "authentication required",
                           "incorrect username"}))
    code = core::Errc::denied;
  else if (says_any(text, {"toomanyrequests", "too many requests"}))
    code = core::Errc::busy;
  return {code, std::move(text)};
}

void PullProgress::feed(core::ByteView piece) {
  unread_ += piece;
  std::size_t begin = 0;
  for (auto end = unread_.find('\n'); end != core::Bytes::npos; end = unread_.find('\n', begin)) {
    take(core::ByteView(unread_).substr(begin, end - begin));
    begin = end + 1;
  }
  unread_.erase(0, begin);
  if (unread_.size() > kLineBytesMax) unread_.clear();
}

void PullProgress::take(std::string_view line) {
  const auto said = core::from_json<PullLine>(line);
  if (!said.ok()) return;
  if (!said->error.empty()) failure_ = said->error;
  if (!said->error_detail.message.empty()) failure_ = said->error_detail.message;
  if (said->id.empty() || said->status.starts_with("Pulling from")) return;
  auto& layer = layers_[said->id];
  layer.complete = layer.complete || said->status == "Pull complete" || said->status == "Already exists" ||
                   said->status == "Download complete";
  if (said->status != "Downloading") return;
  layer.current = said->detail.current;
  layer.total = std::max(layer.total, said->detail.total);
}

core::Status PullProgress::result() const {
  if (failure_.empty()) return core::ok_status();
  return image_error(failure_);
}

std::string PullProgress::text() const {
  std::size_t complete = 0;
  std::uint64_t current = 0, total = 0;
  for (const auto& [id, layer] : layers_) {
    complete += layer.complete ? 1 : 0;
    current += layer.complete ? layer.total : layer.current;
    total += layer.total;
  }
  auto out = std::to_string(complete) + " of " + std::to_string(layers_.size()) + " layers";
  if (total > 0) out += ", " + std::to_string(current >> 20) + " of " + std::to_string(total >> 20) + " MiB";
  return out;
}

}  // namespace agent::client::docker
