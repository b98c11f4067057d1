// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/forms.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>

#include "core/base/limits/compose_files.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/base/time.h"
#include "core/features/compose/read/scalars.h"

namespace core::compose {
namespace {

Error must_be(const Node& node, const std::string& path, std::string_view wanted) {
  const auto found = node.is_map()                     ? "a mapping"
                     : node.is_list()                  ? "a list"
                     : node.is_null()                  ? "empty"
                     : node.is_string()                ? core::quoted(node.text)
                     : node.kind == Node::Kind::number ? "the number " + node.text
                                                       : "the boolean " + node.text;
  return fault_at(node.place, path, "must be " + std::string(wanted) + ", but is " + found);
}

Status become(Node& node, Node::Kind kind, std::string text) {
  node.kind = kind;
  node.text = std::move(text);
  return ok_status();
}

Status to_text(Node& node, const Rule& rule, const std::string& path) {
  if (node.kind == Node::Kind::number && rule.is(Rule::kNumbers)) node.kind = Node::Kind::string;
  if (node.is_date) return fault_at(node.place, path, "YAML takes this for a date; put it in quotes");
  if (!node.is_string()) return must_be(node, path, node.text.empty() ? "a string" : "a string in quotes");
  if (rule.words.empty()) return ok_status();
  std::string allowed;
  for (const auto word : ascii::fields(rule.words)) {
    if (word == node.text) return ok_status();
    allowed += (allowed.empty() ? "one of " : ", ") + std::string(word);
  }
  return must_be(node, path, allowed);
}

Status to_number(Node& node, const Rule& rule, const std::string& path) {
  const bool whole = rule.form != Form::real;
  const auto value = parse_real(node.text);
  const auto exact = parse_integer<std::int64_t>(node.text);
  if (!value || (!exact && std::fabs(*value) > 1e18) || (whole && *value != std::floor(*value)))
    return must_be(node, path, whole ? "a whole number" : "a number");
  if (*value < 0 && rule.is(Rule::kUnsigned)) return must_be(node, path, "0 or more");
  if (whole)
    return become(node, Node::Kind::number,
                  std::to_string(exact ? *exact : static_cast<std::int64_t>(*value)));
  std::array<char, 128> buffer{};
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), static_cast<float>(*value),
                                     std::chars_format::fixed);
  return become(node, Node::Kind::number, {buffer.data(), written.ptr});
}

// A string is octal. A number has been read by YAML's rules, where 0440 is octal too.
Status to_file_mode(Node& node, const std::string& path) {
  std::uint32_t mode = 0;
  const auto* end = node.text.data() + node.text.size();
  const auto parsed = std::from_chars(node.text.data(), end, mode, node.is_string() ? 8 : 10);
  if (parsed.ec != std::errc{} || parsed.ptr != end) return must_be(node, path, "a file mode such as 0440");
  std::array<char, 16> buffer{};
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), mode, 8);
  return become(node, Node::Kind::string, "0" + std::string(buffer.data(), written.ptr));
}

Status to_scalar(Node& node, const Rule& rule, const std::string& path) {
  switch (rule.form) {
    case Form::flag:
      if (const auto flag = parse_flag(node.text))
        return become(node, Node::Kind::boolean, *flag ? "true" : "false");
      return must_be(node, path, "true or false");
    case Form::integer:
    case Form::real:
      return to_number(node, rule, path);
    case Form::bytes:
      if (const auto size = parse_byte_size(node.text))
        return become(node, Node::Kind::string, std::to_string(*size));
      return must_be(node, path, "a size such as 512m");
    case Form::duration:
      if (const auto time = parse_nanoseconds(node.text))
        return become(node, Node::Kind::string, format_duration(std::chrono::nanoseconds(*time)));
      return must_be(node, path, "a duration such as 1m30s");
    case Form::file_mode:
      return to_file_mode(node, path);
    default:
      return to_text(node, rule, path);
  }
}

void keep_last_of_each(Node& list, const Rule& rule) {
  if (rule.identity == nullptr) return;
  std::map<std::string, std::size_t> positions;
  std::vector<Node> kept;
  for (auto& entry : list.children) {
    const auto [known, fresh] = positions.emplace(rule.identity(entry), kept.size());
    if (fresh || known->first.empty())
      kept.push_back(std::move(entry));
    else if (rule.key == "config")  // the address pools of a network
      merge_object(kept[known->second], std::move(entry), rule);
    else
      kept[known->second] = std::move(entry);
  }
  list.children = std::move(kept);
}

bool is_resource_name(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= '0' && c <= '9') || (ascii::lower(c) >= 'a' && ascii::lower(c) <= 'z') || c == '.' ||
           c == '_' || c == '-';
  });
}

class LongForm {
 public:
  explicit LongForm(Reading& reading) : reading_(reading) {}

  Status value(Node& node, const Rule& rule, const std::string& path) {
    if (node.is_null()) return ok_status();
    if (node.is_string() && rule.is(Rule::kSingle)) {
      auto only = node;
      TRY(become(node, Node::Kind::list, ""));
      node.children.push_back(std::move(only));
    }
    if (rule.expand != nullptr) TRY(rule.expand(node, path, reading_));
    if (unresolved(node)) return ok_status();
    switch (rule.form) {
      case Form::command:
        return node.is_string() ? command(node, path) : list(node, rule, path);
      case Form::texts:
      case Form::objects:
        return list(node, rule, path);
      case Form::pairs:
      case Form::variables:
        return pairs(node, rule, path);
      case Form::object:
        return object(node, rule, path);
      case Form::named:
      case Form::ulimits:
        return named(node, rule, path);
      default:
        return to_scalar(node, rule, path);
    }
  }

 private:
  bool unresolved(const Node& node) const {
    return reading_.keeps_variables && node.text.find('$') != std::string::npos;
  }

  Status command(Node& node, const std::string& path) {
    auto split = split_command(node.text);
    if (!split)
      return fault_at(node.place, path,
                      "a quote or a parenthesis is not closed; a list of words needs no quoting");
    if (!split->rest.empty())
      reading_.warn(node.place, path,
                    "no shell runs this command, so it ends before the " +
                        core::quoted(split->rest.substr(0, 1)) +
                        "; write [\"sh\", \"-c\", \"...\"] to use one");
    TRY(reading_.spend(split->words.size(), 0, node.place, path));
    for (auto& word : split->words)
      node.children.emplace_back(Node::of(Node::Kind::string, std::move(word), node.place)).source =
          node.source;
    return become(node, Node::Kind::list, "");
  }

  Status list(Node& node, const Rule& rule, const std::string& path) {
    if (!node.is_list())
      return must_be(node, path,
                     rule.is(Rule::kSingle) || rule.is(Rule::kReplaced) ? "a string or a list" : "a list");
    for (std::size_t i = 0; i < node.children.size(); ++i) {
      auto& entry = node.children[i];
      if (unresolved(entry)) continue;
      TRY(rule.form == Form::objects ? object(entry, rule, element_path(path, i))
                                     : to_text(entry, rule, element_path(path, i)));
    }
    keep_last_of_each(node, rule);
    return ok_status();
  }

  static Status pairs_from_list(Node& node, const Rule& rule, const std::string& path) {
    if (node.children.size() > limits::kComposeKeysMax)
      return fault_at(node.place, path,
                      "over the limit of " + std::to_string(limits::kComposeKeysMax) + " entries");
    auto entries = std::exchange(node.children, {});
    node.kind = Node::Kind::map;
    for (std::size_t i = 0; i < entries.size(); ++i) {
      auto& entry = entries[i];
      if (!entry.is_string() || entry.is_date)
        return must_be(entry, element_path(path, i), "a string of the form NAME=value");
      const auto equals = entry.text.find('=');
      const auto name = entry.text.substr(0, equals);
      if (rule.form == Form::variables && !name.empty() &&
          ascii::kBlanks.find(name.back()) != std::string_view::npos)
        return fault_at(entry.place, element_path(path, i),
                        "the name " + core::quoted(name) + " ends with a blank");
      if (equals == std::string::npos) entry.kind = Node::Kind::null;
      entry.text.erase(0, equals == std::string::npos ? equals : equals + 1);
      node.set(name, std::move(entry));
    }
    return ok_status();
  }

  static Status pairs(Node& node, const Rule& rule, const std::string& path) {
    if (node.is_list()) TRY(pairs_from_list(node, rule, path));
    if (!node.is_map()) return must_be(node, path, "a mapping, or a list of NAME=value");
    for (auto& pair : node.children) {
      if (pair.is_list() || pair.is_map())
        return must_be(pair, member_path(path, pair.key), "a string, a number or a boolean");
      if (std::exchange(pair.is_date, false)) pair.text = date_as_variable(pair.text);
      if (!pair.is_null() || rule.form == Form::pairs) pair.kind = Node::Kind::string;
    }
    return ok_status();
  }

  Status object(Node& node, const Rule& rule, const std::string& path) {
    if (!node.is_map()) return must_be(node, path, "a mapping");
    for (auto& member : node.children) {
      if (is_extension(member.key)) continue;
      const auto* known = rule.member(member.key);
      if (known == nullptr)
        return fault_at(member.place, member_path(path, member.key),
                        "the Compose specification has no such key here");
      TRY(value(member, *known, member_path(path, member.key)));
    }
    return ok_status();
  }

  Status named(Node& node, const Rule& rule, const std::string& path) {
    if (!node.is_map()) return must_be(node, path, "a mapping");
    for (auto& member : node.children) {
      const auto inner = member_path(path, member.key);
      if (!is_resource_name(member.key) && !reading_.keeps_variables && path != "networks")
        return fault_at(member.place, inner, "a name may have only letters, digits and . _ -");
      if (member.is_null() || unresolved(member)) continue;
      TRY(rule.form == Form::ulimits && !member.is_map() ? to_number(member, rule, inner)
                                                         : object(member, rule, inner));
    }
    return ok_status();
  }

  Reading& reading_;
};

// Calls `both` for each member that is in both maps, unless `!reset` or `!override` makes it replace the
// base's. Adds the members that only `over` has.
template <class Both>
void merge_members(Node& base, Node over, Both both) {
  if (over.is_null()) return;
  if (!base.is_map() || !over.is_map()) {
    base = std::move(over);
    return;
  }
  for (auto& member : over.children) {
    auto* known = base.find(member.key);
    if (known == nullptr)
      base.children.push_back(std::move(member));
    else if (member.tag != Node::Tag::none)
      *known = std::move(member);
    else
      both(*known, std::move(member));
  }
}

void append_entries(Node& base, Node over) {
  std::move(over.children.begin(), over.children.end(), std::back_inserter(base.children));
}

void merge_extension(Node& base, Node over) {
  if (base.is_list() && over.is_list()) return append_entries(base, std::move(over));
  merge_members(base, std::move(over), merge_extension);
}

Status check_object(const Node& node, const Rule& rule, const std::string& path) {
  if (!node.is_map()) return ok_status();  // still a string, because interpolation is off
  for (const auto& member : rule.members) {
    if (const auto* found = node.find(member.key))
      TRY(check_complete(*found, member, member_path(path, member.key)));
    else if (member.is(Rule::kRequired))
      return fault_at(node.place, path, "the key " + core::quoted(member.key) + " is missing");
  }
  return ok_status();
}

bool is_zero(const Node& node, const Rule& rule) {
  if (node.is_null()) return true;
  if (rule.is(Rule::kKeepsZero) || rule.form == Form::object || rule.form == Form::command) return false;
  if (node.is_list() || node.is_map()) return node.children.empty();
  if (rule.form == Form::text) return node.text.empty();
  return node.text == "0" || node.text == "0s" || node.text == "false";
}

void sort_by_key(std::vector<Node>& members) {
  std::stable_sort(members.begin(), members.end(),
                   [](const Node& a, const Node& b) { return a.key < b.key; });
}

void sort_extension(Node& node) {
  if (node.is_map()) sort_by_key(node.children);
  for (auto& child : node.children) sort_extension(child);
}

void tidy_object(Node& node, const Rule& rule) {
  if (!node.is_map()) return;
  std::vector<Node> ordered;
  for (const auto& member : rule.members) {
    auto value = node.take(member.key);
    if (value.is_null() && member.is(Rule::kAlways)) {
      value = Node::of(member.form == Form::command ? Node::Kind::null : Node::Kind::map, "", node.place);
      value.key = member.key;
    }
    tidy(value, member);
    if (member.is(Rule::kAlways) || !is_zero(value, member)) ordered.push_back(std::move(value));
  }
  sort_extension(node);
  std::move(node.children.begin(), node.children.end(), std::back_inserter(ordered));
  node.children = std::move(ordered);
}

}  // namespace

Status to_long_form(Node& node, const Rule& rule, const std::string& path, Reading& reading) {
  return LongForm(reading).value(node, rule, path);
}

void merge_object(Node& base, Node over, const Rule& rule) {
  merge_members(base, std::move(over), [&](Node& known, Node member) {
    const auto* inner = rule.member(member.key);
    inner != nullptr ? merge(known, std::move(member), *inner) : merge_extension(known, std::move(member));
  });
}

void merge(Node& base, Node over, const Rule& rule) {
  if (over.is_null() && !rule.is(Rule::kReplaced)) return;
  // The options of one logging driver mean nothing to another.
  const bool other_driver = rule.key == "logging" && !base["driver"].is_null() && !over["driver"].is_null() &&
                            base["driver"].text != over["driver"].text;
  if (base.kind != over.kind || (!over.is_list() && !over.is_map()) || rule.is(Rule::kReplaced) ||
      other_driver) {
    base = std::move(over);
  } else if (over.is_list()) {
    append_entries(base, std::move(over));
    keep_last_of_each(base, rule);
  } else if (rule.form == Form::object) {
    merge_object(base, std::move(over), rule);
  } else {
    merge_members(base, std::move(over), [&](Node& known, Node member) {
      if (rule.form == Form::named)
        merge_object(known, std::move(member), rule);
      else
        known = std::move(member);
    });
  }
}

void drop_tags(Node& node) {
  node.tag = Node::Tag::none;
  std::erase_if(node.children, [](const Node& child) { return child.tag == Node::Tag::reset; });
  for (auto& child : node.children) drop_tags(child);
}

Status check_complete(const Node& node, const Rule& rule, const std::string& path) {
  const auto lacks_value = [](const Node& empty, const std::string& at) {
    return fault_at(empty.place, at, "has no value; give it one, or remove the key");
  };
  const bool keyed = rule.form == Form::named || rule.form == Form::ulimits;
  if (node.is_null() && (keyed || !rule.is(Rule::kNullable))) return lacks_value(node, path);
  if (rule.form == Form::object) return check_object(node, rule, path);
  if (!keyed && rule.form != Form::objects) return ok_status();
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const auto& entry = node.children[i];
    const auto inner = keyed ? member_path(path, entry.key) : element_path(path, i);
    if (entry.is_null() && !rule.is(Rule::kNullable)) return lacks_value(entry, inner);
    TRY(check_object(entry, rule, inner));
  }
  return ok_status();
}

void tidy(Node& node, const Rule& rule) {
  if (rule.form == Form::object) return tidy_object(node, rule);
  if (node.is_map()) sort_by_key(node.children);
  if (rule.key == "extra_hosts")
    std::stable_sort(node.children.begin(), node.children.end(),
                     [](const Node& a, const Node& b) { return a.text < b.text; });
  if (rule.members.empty()) return;
  for (auto& entry : node.children) {
    if (rule.form == Form::ulimits && entry.text == "0") {
      entry.kind = Node::Kind::map;  // both limits are 0, and a limit of 0 is not printed
      entry.text.clear();
    }
    tidy_object(entry, rule);
  }
}

}  // namespace core::compose
