// SPDX-License-Identifier: MPL-2.0
#include "cli/job/plan_text.h"

#include <algorithm>

#include "cli/text/plain_text.h"

namespace cli {
namespace {

using namespace core::model;

// A type of a later release is shown as an edit.
std::size_t diff_row(DiffType type) { return static_cast<std::size_t>(std::min(type, DiffType::edited)); }

std::string_view marker(DiffType type) {
  constexpr std::string_view kMarkers[] = {"", "+ ", "- ", "+/- "};
  return kMarkers[diff_row(type)];
}

Colour colour_of(DiffType type) {
  constexpr Colour kColours[] = {Colour::none, Colour::green, Colour::red, Colour::light_yellow};
  return kColours[diff_row(type)];
}

// `effect` is what happens to allocations: "create", or "forces create".
Colour colour_of(std::string_view effect) {
  constexpr std::string_view kForces = "forces ";
  constexpr std::pair<std::string_view, Colour> kEffects[] = {{"create", Colour::green},
                                                              {"destroy", Colour::red},
                                                              {"migrate", Colour::blue},
                                                              {"in-place update", Colour::cyan},
                                                              {"create/destroy update", Colour::yellow},
                                                              {"canary", Colour::light_yellow}};
  if (effect.starts_with(kForces)) effect.remove_prefix(kForces.size());
  for (const auto& [name, colour] : kEffects)
    if (name == effect) return colour;
  return Colour::none;
}

// With escapes for quotes, backslashes and control characters.
std::string in_quotes(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '"' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return "\"" + plain_word(escaped) + "\"";
}

// The width of the widest marker and name on one level.
struct Widths {
  std::size_t markers = 0, names = 0;

  template <class Diff>
  Widths& with(const std::vector<Diff>& items) {
    for (const auto& item : items) {
      markers = std::max(markers, marker(item.type).size());
      if constexpr (std::is_same_v<Diff, FieldDiff>) names = std::max(names, plain_word(item.name).size());
    }
    return *this;
  }
};

class PlanLines {
 public:
  explicit PlanLines(bool whole) : whole_(whole) {}

  ColouredText of(const JobDiff& job) && {
    begin(0, job.type, marker(job.type).size());
    out_.add("Job: " + in_quotes(job.id.text), Colour::bold).add("\n");
    const auto widths = Widths().with(job.members).with(job.objects).with(job.groups);
    if (whole_ || job.type == DiffType::edited) add_parts(job.members, job.objects, 0, widths);
    for (const auto& group : job.groups) add(group, widths.markers);
    return std::move(out_);
  }

 private:
  using Effects = std::vector<std::pair<std::string, Colour>>;

  // Begins a line with the indented marker, padded to the width of the widest one on its level.
  void begin(std::size_t indent, DiffType type, std::size_t markers) {
    const std::string mark(marker(type).substr(0, marker(type).find(' ')));
    out_.add(std::string(indent, ' '))
        .add(mark, colour_of(type))
        .add(std::string(markers - mark.size(), ' '));
  }

  // Ends a line with the effects in brackets.
  void end(const Effects& effects) {
    for (std::size_t i = 0; i < effects.size(); ++i)
      out_.add(i == 0 ? " (" : ", ").add(plain_word(effects[i].first), effects[i].second);
    out_.add(effects.empty() ? "\n" : ")\n");
  }

  static Effects effects_of(const std::vector<std::string>& annotations) {
    Effects out;
    for (const auto& annotation : annotations) out.emplace_back(annotation, colour_of(annotation));
    return out;
  }

  void add(const GroupDiff& group, std::size_t markers) {
    Effects updates;
    for (const auto& [what, count] : group.updates)
      updates.emplace_back(std::to_string(count) + " " + what, colour_of(what));
    begin(0, group.type, markers);
    out_.add("Task Group: " + in_quotes(group.name), Colour::bold);
    end(updates);
    const auto indent = markers - marker(group.type).size() + 2;
    const auto widths = Widths().with(group.members).with(group.objects).with(group.tasks);
    if (whole_ || group.type == DiffType::edited) add_parts(group.members, group.objects, indent, widths);
    for (const auto& task : group.tasks) add(task, indent, widths.markers);
    out_.add("\n");
  }

  void add(const TaskDiff& task, std::size_t indent, std::size_t markers) {
    begin(indent, task.type, markers);
    out_.add("Task: " + in_quotes(task.name), Colour::bold);
    end(effects_of(task.annotations));
    if (task.type == DiffType::none || (task.type != DiffType::edited && !whole_)) return;
    add_parts(task.members, task.objects, indent + 2, Widths().with(task.members).with(task.objects));
    if (task.members.empty() && task.objects.empty())
      out_.add("\n");  // changed, but in no field that is listed
  }

  void add_parts(const std::vector<FieldDiff>& members, const std::vector<ObjectDiff>& objects,
                 std::size_t indent, const Widths& widths) {
    for (const auto& field : members) {
      const auto name = plain_word(field.name);
      begin(indent, field.type, widths.markers);
      out_.add(name + ":" + std::string(widths.names - name.size() + 1, ' ') + value(field));
      end(effects_of(field.annotations));
    }
    for (const auto& object : objects) {
      begin(indent, object.type, widths.markers);
      out_.add(plain_word(object.name) + " {\n");
      const auto inside = indent + widths.markers - marker(object.type).size() + 2;
      add_parts(object.members, object.objects, inside, Widths().with(object.members).with(object.objects));
      out_.add(std::string(indent + widths.markers, ' ') + "}\n");
    }
  }

  static std::string value(const FieldDiff& field) {
    const auto now = field.type == DiffType::deleted ? field.old : field.now;
    return (field.type == DiffType::edited ? in_quotes(field.old) + " => " : "") + in_quotes(now);
  }

  bool whole_;
  ColouredText out_;
};

}  // namespace

ColouredText diff_text(const JobDiff& diff, bool whole) { return PlanLines(whole).of(diff); }

core::Result<ColouredText> diff_text(core::json::Value diff, bool whole) {
  JobDiff decoded;
  TRY(core::decode(diff, decoded));
  return diff_text(decoded, whole);
}

}  // namespace cli
