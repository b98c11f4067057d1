// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/client/exports.h"

#include <algorithm>

namespace core::client::depot {

void Exports::on_listed(const std::vector<model::ImageExport>& orders) {
  const auto is_same = [](const One& one, const model::ImageExport& order) {
    return one.order.id == order.id && one.order.attempt == order.attempt;
  };
  std::erase_if(all_, [&](const One& one) {
    if (std::ranges::any_of(orders, [&](const auto& order) { return is_same(one, order); })) return false;
    if (one.call != 0) outbox_.cancel(one.call);
    return true;
  });
  for (const auto& order : orders) {
    const auto known = std::ranges::find_if(all_, [&](const One& one) { return is_same(one, order); });
    if (known == all_.end())
      all_.push_back({order, {order.id, order.attempt}});
    else if (known->stage == Stage::reporting)
      report(*known);  // the report may have been lost
  }
  begin_next();
}

bool Exports::take(const Replied& in) {
  const auto one = std::ranges::find(all_, in.call, &One::call);
  if (one == all_.end()) return false;
  auto& result = one->result;
  if (!in.result.ok()) {
    const auto code = in.result.error().code;
    result.content.reset();
    result.error = in.result.error().detail;
    result.lasting = code == Errc::unsupported || code == Errc::invalid || code == Errc::too_large;
  } else if (one->stage == Stage::exporting) {
    auto exported = *in.as<Exported>();
    result.digest = std::move(exported.digest);
    result.content = std::move(exported.content);
  }
  if (one->stage == Stage::exporting && result.content) {
    one->stage = Stage::adopting;
    one->call = outbox_.call(Adopt{in.call, one->order.ns, *result.content});
    return true;
  }
  report(*one);
  begin_next();
  return true;
}

void Exports::begin_next() {
  if (std::ranges::any_of(all_, [](const One& one) { return one.call != 0; })) return;
  const auto next = std::ranges::find(all_, Stage::queued, &One::stage);
  if (next == all_.end()) return;
  next->stage = Stage::exporting;
  next->call = outbox_.call(Export{next->order});
}

void Exports::report(One& one) {
  one.stage = Stage::reporting;
  one.call = 0;
  channel_.withdraw(one.order.id);
  channel_.report(one.order.id, ReportExport{one.result});
}

void Exports::add_blobs(std::set<BlobKey>& kept) const {
  for (const auto& one : all_)
    if (one.result.content)
      for (const auto& blob : one.result.content->blobs()) kept.emplace(one.order.ns, blob.digest);
}

}  // namespace core::client::depot
