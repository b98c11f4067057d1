// SPDX-License-Identifier: MPL-2.0
// Keys of Nomad's job files that model::Job does not have. The table in core/model/job/later.h says which are
// refused and which only cause a warning, so that they are not reported as spelling mistakes.
#include "core/jobspec/decode_parts.h"
#include "core/model/job/later.h"

namespace core::jobspec {
namespace {

void judge(BodyReader& in, const model::Later& later, std::string_view name) {
  const auto value = in.any(name);
  if (!value) return;
  const auto document = json::parse(to_json(*value));
  if (!document.ok()) return in.error(name, "Unsuitable value", document.error().detail);
  model::Judgement judged;
  judged.add(later, document->root(), std::string(name));
  for (const auto& words : judged.refused) in.error(name, "Unsupported setting", words + ".");
  for (const auto& words : judged.warnings) in.warn(name, words);
}

}  // namespace

void read_later(BodyReader& in, std::string_view owner) {
  for (const auto& later : model::all_later())
    if (later.owner == owner && !later.key.empty()) judge(in, later, later.key);
  // Report a key of another block by the entry in the table, not as unknown.
  for (const auto& name : in.unread())
    if (const auto later = model::later_key(owner, name)) judge(in, *later, later->key);
}

}  // namespace core::jobspec
