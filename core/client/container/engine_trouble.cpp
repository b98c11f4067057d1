// SPDX-License-Identifier: MPL-2.0
#include "core/client/container/engine_trouble.h"

#include <string>

#include "core/client/task_events.h"
#include "core/model/alloc/task_end.h"

namespace core::client::container {
namespace {

// The text between `before` and `after`; empty if they do not occur.
std::string between(const std::string& text, std::string_view before, std::string_view after) {
  const auto begin = text.find(before);
  if (begin == std::string::npos) return "";
  const auto from = begin + before.size(), end = text.find(after, from);
  return end == std::string::npos ? "" : text.substr(from, end - from);
}

}  // namespace

bool is_lost(const Error& error) {
  return error.code == Errc::unavailable || error.code == Errc::timeout || error.code == Errc::corrupt;
}

Error start_error(const Error& error) {
  const auto& text = error.detail;
  const bool allocated = text.find("port is already allocated") != std::string::npos;
  if (allocated || text.find("address already in use") != std::string::npos) {
    auto port = allocated ? between(text, "Bind for ", " failed") : between(text, "listen tcp ", ": bind");
    if (port.empty()) port = between(text, "listen tcp4 ", ": bind");
    return {Errc::in_use, "port " + (port.empty() ? "" : port + " ") + "is taken on this node: " + text};
  }
  // Example: "OCI runtime create failed: container_linux.go:380: starting container process caused: exec:
  // ..."
  const auto program = text.find("exec: \"");
  if (program != std::string::npos)
    return {Errc::invalid, "the container's program cannot be started: " +
                               text.substr(program + 6, text.find(": unknown", program) - program - 6)};
  return {error.code, "the container cannot be started: " + text};
}

bool may_pull_again(const Error& error) {
  return error.code == Errc::not_found ||
         (may_help_again(error) && error.code != Errc::corrupt && error.code != Errc::too_large);
}

std::optional<model::TaskEvent> pull_failure_event(const Error& error, WallTime at) {
  if (error.code != Errc::denied) return std::nullopt;
  auto event = events::driver_failed(error.detail, at);
  event.details[model::kLoginRefusedDetail] = "true";
  return event;
}

bool may_help_again(const Error& error) {
  return error.code != Errc::invalid && error.code != Errc::not_found && error.code != Errc::denied &&
         error.code != Errc::unsupported;
}

}  // namespace core::client::container
