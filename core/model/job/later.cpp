// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/later.h"

#include <algorithm>
#include <array>

#include "core/model/job/job.h"

namespace core::model {
namespace {

using enum Later::Effect;
using json::Kind;

constexpr std::string_view kNoEffect = "has no effect in this release";

constexpr std::array kLater = std::to_array<Later>({
    {"Job", "", "ConsulNamespace", warned},
    {"Job", "", "ConsulPartition", warned},
    {"Job", "", "VaultNamespace", warned},
    {"Job", "disconnect", "Disconnect", refused, {}, "belongs in a group"},
    {"Job", "max_run_duration", "MaxRunDuration", refused, {}, "belongs in a group"},
    {"Task", "schedule", "Schedule"},
    {"Resources", "numa", "NUMA", refused, "none"},
    {"Resources", "secrets", "SecretsMB", warned},
    {"Port", "ignore_collision", "IgnoreCollision", warned},
    {"LogConfig", "enabled", "Enabled", warned, "true",
     "has no effect: `disabled = true` discards a task's output"},
    {"Constraint", "weight", "Weight", warned, {}, "has no effect: only an affinity has a weight"},
    {"Service", "cluster", "Cluster", refused, "default",
     "is not supported: a node uses only one Consul cluster"},
    {"Service", "kind", "Kind"},
    {"Service", "id", "Id", warned, {}, "has no effect: every instance of a service gets an id of its own"},
    {"ServiceCheck", "advertise", "Advertise", warned},
});

bool same_word(std::string_view a, std::string_view b) {
  const auto small = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [&](char x, char y) { return small(x) == small(y); });
}

// The entry of this owner. Else that of another owner, if it is one that is refused: if a limit is set in the
// wrong block, the job must not run without it.
template <std::string_view Later::*Name>
const Later* find(std::string_view owner, std::string_view name) {
  const Later* elsewhere = nullptr;
  for (const auto& later : kLater) {
    if (!same_word(later.*Name, name)) continue;
    if (later.owner == owner) return &later;
    if (later.effect == refused) elsewhere = &later;
  }
  return elsewhere;
}

// Whether the value has no effect: it is what clients send for unset members, or the harmless one.
bool asks_nothing(json::Value v, std::string_view harmless) {
  switch (v.kind()) {
    case Kind::null:
      return true;
    case Kind::boolean:
      return v.boolean() == (harmless == "true");
    case Kind::number:
      return v.number() == 0;
    case Kind::string:
      return v.string().empty() || (!harmless.empty() && v.string() == harmless);
    case Kind::array:
      for (std::size_t i = 0; i < v.size(); ++i)
        if (!asks_nothing(v.element(i), harmless)) return false;
      return true;
    case Kind::object:
      for (std::size_t i = 0; i < v.size(); ++i)
        if (!asks_nothing(v.member(i), harmless)) return false;
      return true;
  }
  UNREACHABLE();
}

std::string_view owner(const Job&) { return "Job"; }
std::string_view owner(const TaskGroup&) { return "TaskGroup"; }
std::string_view owner(const Task&) { return "Task"; }
std::string_view owner(const Resources&) { return "Resources"; }
std::string_view owner(const NetworkResource&) { return "Network"; }
std::string_view owner(const Port&) { return "Port"; }
std::string_view owner(const LogConfig&) { return "LogConfig"; }
std::string_view owner(const Constraint&) { return "Constraint"; }
std::string_view owner(const Service&) { return "Service"; }
std::string_view owner(const ServiceCheck&) { return "ServiceCheck"; }
template <class T>
std::string_view owner(const T&) {
  return "";
}

// Members that core/api/v0/job.cpp reads, although no struct has them.
bool read_otherwise(std::string_view owner, std::string_view name) {
  if (owner == "Job") return same_word(name, "Migrate") || same_word(name, "Reschedule");
  return owner == "Service" && same_word(name, "CheckRestart");
}

template <class T>
concept ListOfStructs = HasFields<typename T::value_type> && requires(T list) {
  list.data();
};
template <class T>
concept OptionalStruct = HasFields<typename T::value_type> && requires(T maybe) {
  maybe.has_value();
};

// Where a value stands. Few values are reported, so the text is made only then.
struct Path {
  const Path* above = nullptr;  // null for the job itself
  std::string_view member;
  std::optional<std::size_t> element;  // of a list, instead of a member

  std::string text() const {
    if (above == nullptr) return "";
    const auto before = above->text();
    if (element) return before + "[" + std::to_string(*element) + "]";
    return before + (before.empty() ? "" : ".") + std::string(member);
  }
};

// Walks through a JSON value together with the struct that it is decoded into.
class Look {
 public:
  explicit Look(Judgement& out) : out_(out) {}

  template <class T>
  void at(json::Value v, const Path& where) {
    if constexpr (HasFields<T>) {
      static const auto kKnown = describe<T>();
      if (v.kind() == Kind::object) members(kKnown, v, where);
    } else if constexpr (ListOfStructs<T>) {
      for (std::size_t i = 0; v.kind() == Kind::array && i < v.size(); ++i)
        at<typename T::value_type>(v.element(i), {&where, {}, i});
    } else {
      at<typename T::value_type>(v, where);
    }
  }

 private:
  struct Field {
    std::string_view name;
    void (Look::*inside)(json::Value, const Path&);  // null if the field holds no struct
  };
  struct Struct {
    std::string_view owner;
    std::vector<Field> fields;

    void add(const char* name, decltype(Field::inside) inside) { fields.push_back({name, inside}); }
  };

  template <class T>
  static Struct describe() {
    const T sample{};
    Struct out{owner(sample), {}};
    each_field(sample, [&]<class Member>(const char* name, const Member&) {
      if constexpr (HasFields<Member> || ListOfStructs<Member> || OptionalStruct<Member>)
        out.add(name, &Look::at<Member>);
      else
        out.add(name, nullptr);
    });
    return out;
  }

  void members(const Struct& known, json::Value v, const Path& where) {
    const auto& fields = known.fields;
    const auto path = [&](std::string_view name) { return Path{&where, name, {}}; };
    for (const auto& [name, inside] : fields)
      if (inside != nullptr)
        if (const auto found = v.find(name); found.present) (this->*inside)(found.value, path(name));
    std::vector<bool> given(fields.size());
    for (std::size_t i = 0; i < v.size(); ++i) {
      const auto name = v.name(i);
      const auto ours = std::find_if(fields.begin(), fields.end(),
                                     [&](const Field& field) { return same_word(field.name, name); });
      if (ours == fields.end()) {
        if (!read_otherwise(known.owner, name)) unknown(known.owner, name, v.member(i), path(name).text());
      } else if (ours->name == name) {  // given twice: it is unclear which one counts
        const auto which = static_cast<std::size_t>(ours - fields.begin());
        if (given[which]) out_.refused.push_back(path(name).text() + " is given twice");
        given[which] = true;
      }
    }
  }

  void unknown(std::string_view owner, std::string_view name, json::Value v, const std::string& where) {
    if (const auto* later = find<&Later::member>(owner, name)) return out_.add(*later, v, where);
    if (owner == "Constraint" && same_word(name, "Hard")) {
      if (v.kind() == Kind::boolean && !v.boolean())
        out_.warnings.push_back(where + ": a constraint that is not hard is not enforced");
    } else if (!asks_nothing(v, {})) {
      out_.warnings.push_back(where + " is unknown and has no effect");
    }
  }

  Judgement& out_;
};

}  // namespace

std::span<const Later> all_later() { return kLater; }

std::optional<Later> later_key(std::string_view owner, std::string_view key) {
  const auto* found = find<&Later::key>(owner, key);
  return found == nullptr || key.empty() ? std::nullopt : std::optional(*found);
}

void Judgement::add(const Later& later, json::Value value, const std::string& where) {
  if (later.effect == nothing || asks_nothing(value, later.harmless)) return;
  const auto shown =
      value.kind() == Kind::string ? where + " \"" + std::string(value.string()) + "\"" : where;
  if (later.effect == Later::Effect::refused)
    refused.push_back(shown + " " +
                      std::string(later.words.empty() ? "is not supported by this release" : later.words));
  else
    warnings.push_back(shown + " " + std::string(later.words.empty() ? kNoEffect : later.words));
}

Judgement judge_members(json::Value job) {
  Judgement out;
  Look(out).at<Job>(job, {});
  return out;
}

}  // namespace core::model
