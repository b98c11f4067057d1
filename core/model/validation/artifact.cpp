// SPDX-License-Identifier: MPL-2.0
// Rules for artifacts, as far as they can be checked before ${...} is replaced.
#include <algorithm>
#include <array>

#include "core/model/job/artifact_source.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

constexpr std::array<std::string_view, 5> kChecksums = {"md5", "sha1", "sha256", "sha512", "file"};

bool is_final(std::string_view text) { return text.find("${") == std::string_view::npos; }

// Whether the path, relative to the task's directory, leads out of both that directory and "alloc", which the
// group's tasks share.
bool leads_out(std::string_view path) {
  std::vector<std::string_view> way = {"task"};
  while (!path.empty()) {
    const auto part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(path.size(), part.size() + 1));
    if (part.empty() || part == ".") continue;
    if (part != "..")
      way.push_back(part);
    else if (way.empty())
      return true;
    else
      way.pop_back();
  }
  return way.empty() || (way.front() != "task" && way.front() != "alloc");
}

void check_checksum(const std::string& checksum, Faults& faults) {
  if (!is_final(checksum) || checksum.empty()) return;
  const auto colon = checksum.find(':');
  if (colon == std::string::npos)
    return faults.add("checksum must be given as \"type:value\"; got " + quoted(checksum));
  const auto type = checksum.substr(0, colon);
  if (std::find(kChecksums.begin(), kChecksums.end(), type) == kChecksums.end())
    faults.add("unsupported checksum type: " + type);
}

}  // namespace

void check_artifact(const Artifact& artifact, Faults& faults) {
  if (artifact.source.empty())
    faults.add("source must be specified");
  else if (is_final(artifact.source))
    if (const auto source = parse_artifact_source(artifact.source, artifact.options); !source.ok())
      faults.add(source.error().detail);
  if (!artifact.mode.known())
    faults.add("invalid artifact mode " + quoted(artifact.mode) + "; must be one of: any, file, dir");
  if (is_final(artifact.destination) && leads_out(artifact.destination))
    faults.add("destination escapes allocation directory");
  if (const auto checksum = artifact.options.find("checksum"); checksum != artifact.options.end())
    check_checksum(checksum->second, faults);
}

}  // namespace core::model
