// SPDX-License-Identifier: MPL-2.0
// Finds the highest feature level among the members that an object uses: see needed_level.h.
#pragma once

#include "core/model/log/event.h"
#include "core/model/log/needed_level.h"

namespace core::model {

// Whether a member says more than `usual`, its default. Canonical jobs spell some defaults out.
template <class T>
bool is_member_used(const T& member, const T& usual) {
  return !core::detail::equal(member, usual);
}
inline bool is_member_used(const json::Raw& member, const json::Raw&) { return member.filled(); }
template <class T>
bool is_member_used(const Verbatim<T>& member, const Verbatim<T>&) {
  return member.raw().filled();
}
inline bool is_member_used(const std::optional<bool>& member, const std::optional<bool>&) {
  return member.value_or(false);
}
inline bool is_member_used(const std::string& member, const std::string& usual) {
  return !member.empty() && member != usual;
}

template <class... Marks>
FeatureLevel level_among(Marks... marks) {
  auto level = kLevel1;
  [[maybe_unused]] const auto take = [&]<class Mark>(Mark mark) {
    if constexpr (std::is_same_v<Mark, FeatureLevel>) level = mark;
  };
  (take(marks), ...);
  return level;
}

class LevelWalk {
 public:
  NeededLevel take() { return std::move(needed_); }

  void need(FeatureLevel level, std::string_view feature) {
    if (level > needed_.level) needed_ = {level, std::string(feature)};
  }

  // `without`: a member that is left out.
  template <HasFields T>
  void members(const T& object, std::string_view without = {}) {
    static const T kUsual{};
    T::fields([&](const char* name, auto member, auto... marks) {
      if (name == without) return;
      if constexpr ((std::is_same_v<decltype(marks), FeatureLevel> || ...))
        if (is_member_used(object.*member, kUsual.*member)) need(level_among(marks...), name);
      walk(object.*member);
    });
  }

 private:
  template <class T>
  void walk(const T& value) {
    if constexpr (HasFields<T>) members(value);
  }
  template <class T>
  void walk(const std::optional<T>& value) {
    if (value) walk(*value);
  }
  template <class T>
  void walk(const Shared<T>& value) {
    walk(*value);
  }
  template <class T>
  void walk(const std::shared_ptr<const T>& value) {
    if (value) walk(*value);
  }
  template <class T>
  void walk(const std::vector<T>& values) {
    for (const auto& value : values) walk(value);
  }
  template <class K, class T>
  void walk(const std::map<K, T>& values) {
    for (const auto& [name, value] : values) walk(value);
  }

  NeededLevel needed_;
};

}  // namespace core::model
