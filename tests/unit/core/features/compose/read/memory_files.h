// SPDX-License-Identifier: MPL-2.0
// The files of a Compose project in memory, and what must hold for any text in them.
#pragma once

#include "core/features/compose/read/print.h"
#include "core/features/compose/read/read.h"

namespace test {

struct MemoryFiles final : core::compose::Files {
  MemoryFiles(std::initializer_list<std::pair<const std::string, std::string>> all) : texts(all) {}
  Entry entry(const std::string& path) const override {
    return texts.contains(path) ? Entry::file : Entry::absent;
  }
  core::Result<std::string> read(const std::string& path) const override {
    if (!texts.contains(path)) return core::Error{core::Errc::not_found, "no such file"};
    return texts.at(path);
  }
  std::map<std::string, std::string> texts;
};

// Reads the text as /shop/compose.yaml, beside itself as an env file and as a file to include. Returns the
// project if it is one.
inline core::Result<core::compose::Project> read_any_text(const std::string& text) {
  const MemoryFiles files{{"/shop/compose.yaml", text}, {"/shop/other.yaml", text}, {"/shop/app.env", text}};
  core::compose::ReadOptions options{"/shop", {{"SET", "a$b"}}};
  options.interpolate = false;
  if (const auto raw = core::compose::read_project(options, files); raw.ok())
    (void)core::compose::config_yaml(*raw, false);
  options.interpolate = true;
  auto project = core::compose::read_project(options, files);
  if (project.ok()) (void)(core::compose::config_yaml(*project) + core::compose::config_json(*project));
  return project;
}

}  // namespace test
