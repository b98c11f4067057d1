// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/arguments.h"

#include <algorithm>

#include "cli/api.h"
#include "cli/features/compose/commands.h"

namespace cli::compose {
namespace {

using Words = std::vector<std::string>;

class Rewriter {
 public:
  explicit Rewriter(const Words& typed) : typed_(typed), at_(typed[0] == "compose" ? 1 : 0) {}

  Words rewrite() {
    while (at_ < typed_.size() && is_flag(typed_[at_])) take_flag();
    if (at_ == typed_.size()) return with_flags({"compose"}, false);
    command_ = typed_[at_++];
    auto name = at_ == 1 ? Words{command_} : Words{"compose", command_};
    auto whole_name = at_ == 1 ? command_ : "compose " + command_;
    if (whole_name == "compose env") {
      while (at_ < typed_.size() && is_flag(typed_[at_])) take_flag();
      if (at_ == typed_.size()) return with_flags(name, false);
      whole_name += " " + name.emplace_back(typed_[at_++]);
    }
    const auto& all = commands();
    const auto known =
        std::find_if(all.begin(), all.end(), [&](const Command& one) { return one.spec.name == whole_name; });
    if (known == all.end()) return name;
    flags_ = &known->spec.flags;
    // What follows the service of `exec` and `run` belongs to the command that they start.
    const bool starts_command = command_ == "exec" || command_ == "run";
    Words words;
    while (at_ < typed_.size() && typed_[at_] != "--" && (words.empty() || !starts_command)) {
      if (is_flag(typed_[at_]))
        take_flag();
      else
        words.push_back(typed_[at_++]);
    }
    if (at_ < typed_.size() && typed_[at_] == "--") ++at_;
    words.insert(words.end(), typed_.begin() + static_cast<std::ptrdiff_t>(at_), typed_.end());
    if (lacks_value_) return with_flags(name, true);
    auto out = with_flags(name, true);
    out.emplace_back("--");
    out.insert(out.end(), words.begin(), words.end());
    return out;
  }

 private:
  static bool is_flag(const std::string& word) { return word.size() > 1 && word[0] == '-' && word != "--"; }

  // Appends the flags read so far. Unless `all` is set, it appends only the help flags, since no others apply
  // without a command.
  Words with_flags(Words out, bool all) const {
    for (const auto& flag : written_)
      if (all || flag == "-h" || flag == "--help" || flag == "-help") out.push_back(flag);
    return out;
  }

  const Flag* declared(std::string_view name) const {
    for (const auto* list : {flags_, &Api::flags()})
      for (const auto& flag : *list)
        if (flag.name == name) return &flag;
    return nullptr;
  }

  const Flag* by_letter(char letter) const {
    for (const auto command : {std::string_view(command_), std::string_view()})
      for (const auto& one : short_flags())
        if (one.command == command && one.letter == letter) return declared(one.name);
    return nullptr;
  }

  // `joined` is "=value" or empty. An option without it takes the next word.
  void write(const Flag& flag, std::string joined) {
    if (!flag.value.empty() && joined.empty()) {
      lacks_value_ = at_ == typed_.size();
      if (!lacks_value_) joined = "=" + typed_[at_++];
    }
    written_.push_back("--" + std::string(flag.name) + joined);
  }

  // An unknown flag is passed on, so that it gets the usual error.
  void take_flag() {
    const auto& word = typed_[at_++];
    const auto text = word.substr(word.starts_with("--") ? 2 : 1);
    const auto name = text.substr(0, text.find('='));
    if (const auto* flag = declared(name)) return write(*flag, text.substr(name.size()));
    // Before the command that declares it, -previews would be read as "-p reviews".
    const bool is_previews = name == "previews" && std::ranges::count(typed_, "env") > 0;
    if (word.starts_with("--") || text.starts_with("no-") || is_previews || !is_cluster(text))
      return written_.push_back(word);
    for (std::size_t i = 0; i < text.size(); ++i) {
      const auto& flag = *by_letter(text[i]);
      const auto rest = text.substr(i + 1);
      if (!flag.value.empty() || rest.starts_with('='))
        return write(flag, rest.empty() || rest[0] == '=' ? rest : "=" + rest);
      write(flag, "");
    }
  }

  bool is_cluster(const std::string& text) const {
    for (std::size_t i = 0; i < text.size(); ++i) {
      const auto* flag = by_letter(text[i]);
      if (flag == nullptr) return false;
      if (!flag->value.empty() || text.compare(i + 1, 1, "=") == 0) break;
    }
    return true;
  }

  const Words& typed_;
  std::size_t at_;
  std::string command_;
  const std::vector<Flag>* flags_ = &project_flags();
  Words written_;
  bool lacks_value_ = false;
};

}  // namespace

std::vector<std::string> usual_arguments(const std::vector<std::string>& typed) {
  const bool dockers_way = typed.size() > 1 && (typed[0] == "compose" || typed[0] == "port-forward");
  return dockers_way ? Rewriter(typed).rewrite() : typed;
}

}  // namespace cli::compose
