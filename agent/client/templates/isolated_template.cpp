// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/isolated_template.h"

#include <utility>

#include "core/base/binary.h"
#include "core/base/limits.h"
#include "net/isolate/isolate.h"

namespace agent::client {
namespace {

using core::tmpl::Need;
using core::tmpl::Rendering;

constexpr core::Duration kRenderElapsed = std::chrono::minutes(2);

// The texts of a need, except its data.
template <class AnyNeed>
auto texts_of(AnyNeed& need) {
  return std::array{&need.path,      &need.datacenter, &need.space,     &need.near,
                    &need.reader[0], &need.reader[1],  &need.reader[2], &need.reader[3]};
}

// The text, then the needs up to the end. The missing needs are included.
std::string encode_rendering(const Rendering& rendering) {
  core::Writer w;
  w.string(rendering.text);
  for (const auto& need : rendering.needs) {
    w.boolean(true);
    w.u8(static_cast<std::uint8_t>(need.source));
    for (const auto* text : texts_of(need)) w.string(*text);
    w.u64(need.data.size());
    for (const auto& item : need.data) w.string(item);
    w.boolean(need.has_secret);
    w.boolean(rendering.missing.contains(need));
  }
  w.boolean(false);
  return w.take();
}

core::Result<Rendering> decode_rendering(std::string_view bytes) {
  core::Reader in(bytes);
  Rendering out;
  TRY(out.text, in.string(bytes.size()));
  for (;;) {
    TRY(const bool more, in.boolean());
    if (!more) return out;
    TRY(const auto source, in.u8());
    Need need{.source = static_cast<Need::Source>(source)};
    for (auto* text : texts_of(need)) {
      TRY(*text, in.string(bytes.size()));
    }
    TRY(auto items, in.u64());
    for (; items > 0; --items) {
      TRY(need.data.emplace_back(), in.string(bytes.size()));
    }
    TRY(need.has_secret, in.boolean());
    TRY(const bool missing, in.boolean());
    if (missing) out.missing.insert(need);
    out.needs.insert(std::move(need));
  }
}

}  // namespace

core::Result<Rendering> render_isolated(const std::string& text, const core::tmpl::Settings& settings,
                                        const core::tmpl::Known& known, const core::tmpl::Outside& outside,
                                        std::function<bool()> abandoned) {
  const auto render = [&](const core::tmpl::Outside& with) -> core::Result<Rendering> {
    TRY(const auto parsed, core::tmpl::Template::parse(text, settings));
    return parsed.render(known, with);
  };
  const auto& left = settings.delimiters.left;
  if (left.size() == 2 && text.find(left) == text.npos) return render(outside);  // it has no actions
  const auto in_child = [&](const net::isolate::Service& parent) -> net::isolate::Output {
    auto through_parent = outside;
    if (outside.read_file) through_parent.read_file = parent;
    TRY(const auto rendering, render(through_parent));
    return encode_rendering(rendering);
  };
  TRY(const auto bytes, net::isolate::run_forked({.what = "rendering the template",
                                                  .processor_time = core::limits::kRenderTimeMax,
                                                  .elapsed_time = kRenderElapsed,
                                                  .memory_bytes = core::limits::kRenderBytesMax,
                                                  .abandoned = std::move(abandoned)},
                                                 in_child, outside.read_file));
  return decode_rendering(bytes);
}

}  // namespace agent::client
