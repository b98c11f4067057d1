// SPDX-License-Identifier: MPL-2.0
// An ordered set of small values with snapshots in constant time. It stores them in sorted runs, which are
// the items of a CowSet, so a value takes little more than its own size. A change copies one run.
//   struct T { using Key = ...; Key key() const; static std::uint64_t head(const Key&); static Key last(); };
// head() never falls when the key rises, and no key is above last(). Threads: as for CowSet.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "core/base/containers/cow_set.h"

namespace core::model {

template <class T>
class RunSet {
  using Key = typename T::Key;
  // Has the values above the bound of the previous run, up to its own.
  struct Run {
    Key bound;
    std::vector<T> values;
  };
  struct ByBound {
    using Key = typename T::Key;
    static Key key(const Run& run) { return run.bound; }
    static std::uint64_t head(const Key& key) { return T::head(key); }
  };
  using Runs = CowSet<Run, ByBound>;

 public:
  class View {
   public:
    // Calls visit(value) in order from the first value not below `from`, as long as it returns true.
    template <class Visit>
    void scan(const Key& from, Visit&& visit) const {
      runs_.scan(from, [&](const auto& run) {
        return std::all_of(first_from(run->values, from), run->values.end(), std::ref(visit));
      });
    }
    // Null if the set has no such value.
    std::shared_ptr<const T> find(const Key& key) const {
      const auto run = run_for(runs_, key);
      if (!run) return nullptr;
      const auto at = first_from(run->values, key);
      return at != run->values.end() && at->key() == key ? std::shared_ptr<const T>(run, &*at) : nullptr;
    }

   private:
    friend RunSet;
    typename Runs::View runs_;
  };

  // Does nothing if the set has a value with the same key.
  void insert(const T& value) {
    const auto run = run_for(runs_.now(), value.key());
    if (!run) return store(T::last(), {value});
    const auto at = first_from(run->values, value.key());
    if (at != run->values.end() && at->key() == value.key()) return;
    std::vector<T> values;
    values.reserve(run->values.size() + 1);
    values.assign(run->values.begin(), at);
    values.push_back(value);
    values.insert(values.end(), at, run->values.end());
    if (values.size() <= kRunMax) return store(run->bound, std::move(values));
    const auto middle = values.begin() + kRunMax / 2;
    store((middle - 1)->key(), {values.begin(), middle});
    store(run->bound, {middle, values.end()});
  }

  void erase(const Key& key) {
    const auto run = run_for(runs_.now(), key);
    if (!run) return;
    const auto at = first_from(run->values, key);
    if (at == run->values.end() || at->key() != key) return;
    std::vector<T> values;
    values.reserve(run->values.size() - 1);
    values.assign(run->values.begin(), at);
    values.insert(values.end(), at + 1, run->values.end());
    if (values.empty())
      runs_.erase(run->bound);
    else
      store(run->bound, std::move(values));
  }

  // As insert() for each, in any order. REQUIRES: the set is empty.
  void fill(std::vector<T> values) {
    std::ranges::sort(values, [](const T& a, const T& b) { return a.key() < b.key(); });
    const auto same = [](const T& a, const T& b) { return a.key() == b.key(); };
    values.erase(std::unique(values.begin(), values.end(), same), values.end());
    for (std::span rest(values); !rest.empty();) {
      const auto run = rest.first(std::min(rest.size(), kRunMax));
      rest = rest.subspan(run.size());
      store(rest.empty() ? T::last() : run.back().key(), {run.begin(), run.end()});
    }
  }

  // The current contents; later changes do not affect the view.
  View snapshot() { return view_of(runs_.snapshot()); }
  // The same for the writing thread, until its next change.
  View now() const { return view_of(runs_.now()); }

 private:
  static constexpr std::size_t kRunMax = 64;

  static auto first_from(const std::vector<T>& values, const Key& key) {
    return std::partition_point(values.begin(), values.end(), [&](const T& one) { return one.key() < key; });
  }
  static std::shared_ptr<const Run> run_for(const typename Runs::View& runs, const Key& key) {
    std::shared_ptr<const Run> out;
    runs.scan(key, [&](const auto& run) {
      out = run;
      return false;
    });
    return out;
  }
  static View view_of(typename Runs::View runs) {
    View out;
    out.runs_ = std::move(runs);
    return out;
  }
  void store(const Key& bound, std::vector<T> values) {
    runs_.put(std::make_shared<const Run>(Run{bound, std::move(values)}));
  }

  Runs runs_;
};

}  // namespace core::model
