// SPDX-License-Identifier: MPL-2.0
#include "store/state/omitted.h"

#include <algorithm>

#include "core/base/text/integer.h"

namespace store::state {
namespace {

constexpr std::string_view kFile = "/omitted-entries";
constexpr std::size_t kDigestDigits = 32;

std::string line_of(const core::raft::Entry& entry) {
  return to_string(entry.id.index) + " " + core::to_hex(entry.digest);
}

bool is_line(std::string_view text) {
  const auto space = text.find(' ');
  if (space == std::string_view::npos || !core::parse_integer<std::uint64_t>(text.substr(0, space)))
    return false;
  const auto digest = text.substr(space + 1);
  return digest.size() == kDigestDigits &&
         digest.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

Result<Omitted> Omitted::read(Env& env, const std::string& directory) {
  Omitted out;
  const auto path = directory + std::string(kFile);
  TRY(const bool there, env.exists(path));
  if (!there) return out;
  TRY(const auto file, env.open(path, Open::read));
  TRY(const auto size, file->size());
  TRY(const auto text, file->read_exactly(0, size));
  for (std::size_t at = 0; at < text.size();) {
    const auto end = std::min(text.find('\n', at), text.size());
    const auto line = text.substr(at, end - at);
    at = end + 1;
    if (line.empty()) continue;
    if (!is_line(line))
      return Error{Errc::invalid, path + ": \"" + line +
                                      "\" is not an index and digest of an entry, as a server gives them"};
    out.lines_.push_back(line);
  }
  return out;
}

bool Omitted::holds(const core::raft::Entry& entry) const {
  return !lines_.empty() && std::find(lines_.begin(), lines_.end(), line_of(entry)) != lines_.end();
}

std::string how_to_omit(const core::raft::Entry& entry) {
  return "if no release can apply it, leave it out: put the line \"" + line_of(entry) +
         "\" into the file omitted-entries beside the log of every server, then start them";
}

}  // namespace store::state
