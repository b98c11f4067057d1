// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/catalogue.h"

#include "core/features/network/model/admission.h"

namespace core::client::names {

Catalogue::Member Catalogue::Member::of(model::NetworkMember member) {
  auto audiences = model::audiences_of(member);
  return {std::move(member), std::move(audiences)};
}

bool Catalogue::apply(const model::NamesUpdate& update) {
  if (update.first_page) pages_ = Contents{};
  auto& to = pages_ ? *pages_ : current_;
  to.place = update.place;
  for (const auto& member : update.members) to.members.insert_or_assign(member.alloc, Member::of(member));
  for (const auto& [key, address] : update.addresses) to.addresses[key] = address;
  for (const auto& alloc : update.ended) to.members.erase(alloc);
  for (const auto& key : update.released) to.addresses.erase(key);
  if (!pages_) return update.size() > 0;
  if (!update.place.after.empty()) return false;
  current_ = std::move(*pages_);
  pages_.reset();
  return true;
}

model::NamesUpdate Catalogue::whole() const {
  model::NamesUpdate out{current_.place, true, {}, current_.addresses};
  for (const auto& [id, one] : current_.members) out.members.push_back(one.member);
  return out;
}

}  // namespace core::client::names
