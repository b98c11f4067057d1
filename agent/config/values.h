// SPDX-License-Identifier: MPL-2.0
// The value types of settings.
#pragma once

#include <string>

#include "core/base/fields.h"
#include "core/base/result.h"
#include "core/hcl/value.h"

namespace agent::config {

using Texts = std::vector<std::string>;
using TextMap = std::map<std::string, std::string>;

struct Secret {  // text that is never shown: JSON has "<redacted>" in its place
  std::string text;
  bool empty() const { return text.empty(); }
  friend bool operator==(const Secret&, const Secret&) = default;
};
void encode(core::json::Writer& w, const Secret& v);
core::Status assign(const core::hcl::Value& value, Secret& out);

struct Secrets {  // one such text, or a list of them
  Texts texts;
  bool empty() const { return texts.empty(); }
  friend bool operator==(const Secrets&, const Secrets&) = default;
};
void encode(core::json::Writer& w, const Secrets& v);
core::Status assign(const core::hcl::Value& value, Secrets& out);

// A number of bytes as people write it: "1M", "64 KiB", "1.5TB", "5000".
struct Size {
  std::string text;
  core::Result<std::size_t> bytes() const;
  bool empty() const { return text.empty(); }
  friend bool operator==(const Size&, const Size&) = default;
};
void encode(core::json::Writer& w, const Size& v);
core::Status assign(const core::hcl::Value& value, Size& out);

// A setting that a later source can switch off, since "not given" differs from "false".
using Switch = std::optional<bool>;

}  // namespace agent::config
