// SPDX-License-Identifier: MPL-2.0
// Which cores and devices of a node a task has exclusively. Amounts only count what is used; this names the
// cores and devices.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

// A set of CPU cores, numbered and written as Linux does: "0-3,7". Its JSON is that text.
class CoreSet {
 public:
  using Core = std::uint16_t;

  CoreSet() = default;
  explicit CoreSet(std::vector<Core> cores);  // in any order
  // Errc::invalid if the text is no such list, has a core number of limits::kNodeCoresMax or more, or names
  // more cores than that.
  static Result<CoreSet> parse(std::string_view text);

  const std::vector<Core>& list() const { return cores_; }  // ascending, each once
  std::size_t size() const { return cores_.size(); }
  bool empty() const { return cores_.empty(); }
  bool contains(Core core) const;
  bool meets(const CoreSet& other) const;  // whether they have a core in common
  CoreSet with(const CoreSet& other) const;
  CoreSet without(const CoreSet& other) const;
  std::string text() const;
  friend bool operator==(const CoreSet&, const CoreSet&) = default;

 private:
  std::vector<Core> cores_;
};
inline void encode(json::Writer& w, const CoreSet& v) { w.string(v.text()); }
Status decode(json::Value v, CoreSet& out);

// Devices of one kind that a task has.
struct HeldDevices {
  std::string vendor, type, name;
  std::vector<std::string> ids;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Vendor", &HeldDevices::vendor);
    visit("Type", &HeldDevices::type);
    visit("Name", &HeldDevices::name);
    visit("DeviceIDs", &HeldDevices::ids);
  }
  friend bool operator==(const HeldDevices& a, const HeldDevices& b) { return same_fields(a, b); }
};

struct Held {
  CoreSet cores;
  std::int64_t cpu = 0;  // MHz of these cores together
  std::vector<HeldDevices> devices;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Cores", &Held::cores);
    visit("CPU", &Held::cpu);
    visit("Devices", &Held::devices);
  }
  friend bool operator==(const Held& a, const Held& b) { return same_fields(a, b); }
};
using Holdings = std::map<std::string, Held>;  // by task; tasks that have none are left out

}  // namespace core::model
