// SPDX-License-Identifier: MPL-2.0
#include "cli/text/readable_error.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace cli {
namespace {

// The offset of the parenthesis that closes a response's body, or npos. The body may have unpaired ones.
std::size_t end_of_body(std::string_view text) {
  int depth = 1;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '(') ++depth;
    if (text[at] != ')' || --depth > 0) continue;
    if (at + 1 == text.size() || std::string_view("\n.,;").find(text[at + 1]) != std::string_view::npos)
      return at;
  }
  return text.rfind(')');
}

std::string refusal_sentence(const std::string& status, std::string_view body) {
  body = core::ascii::trim(body, " \t\r\n");
  if (body.empty()) return "the answer has the HTTP status " + status + " and no text";
  if (body.starts_with('<'))
    return "the answer is a web page with the HTTP status " + status +
           "; check the address, and any proxy before the agent";
  // Alone, "Permission denied" reads as if it were about a local file.
  return (status == "403" ? "the agent refuses: " : "") + std::string(body);
}

// Removes the first word and the blanks after it, which may be the line break of a wrapped text.
std::string_view take_word(std::string_view& text) {
  const auto word = text.substr(0, text.find_first_of(" \n"));
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n", word.size()), text.size()));
  return word;
}

std::string without_status_codes(std::string text) {
  constexpr std::string_view kFirstWord = "Unexpected";
  for (auto at = text.find(kFirstWord); at != std::string::npos; at = text.find(kFirstWord, at)) {
    auto rest = std::string_view(text).substr(at);
    const bool is_refusal =
        take_word(rest) == kFirstWord && take_word(rest) == "response" && take_word(rest) == "code:";
    const std::string status(take_word(rest));
    if (!is_refusal || !core::parse_integer<int>(status) || !(rest.empty() || rest.starts_with('('))) {
      ++at;
      continue;
    }
    if (!rest.empty()) rest.remove_prefix(1);
    const auto end = std::min(end_of_body(rest), rest.size());
    text = text.substr(0, at) + refusal_sentence(status, rest.substr(0, end)) +
           std::string(rest.substr(std::min(end + 1, rest.size())));
  }
  return text;
}

// The line "Task web validation failed: 2 errors occurred:".
struct ListHead {
  std::string subject;  // "Task web: "
  std::size_t count = 0;
};

std::optional<ListHead> list_head(std::string_view line) {
  const auto strip = [&](std::string_view end) {
    const bool has = line.ends_with(end);
    if (has) line.remove_suffix(end.size());
    return has;
  };
  if (!strip(" occurred:") || !(strip(" error") || strip(" errors"))) return std::nullopt;
  const auto digits = line.substr(line.find_last_not_of("0123456789") + 1);
  const auto count = core::parse_integer<std::uint32_t>(digits).value_or(0);
  if (count == 0) return std::nullopt;
  strip(digits);
  const bool is_nested = strip(" validation failed: ");
  return ListHead{std::string(line) + (is_nested ? ": " : ""), count};
}

// Reads the lists of core::model::multi_error() line by line. They nest without indentation, so only their
// counts tell where one ends.
class FaultLister {
 public:
  void take(std::string_view line) {
    constexpr std::string_view kBullet = "\t* ";
    const bool is_item = !open_.empty() && line.starts_with(kBullet);
    if (is_item) line.remove_prefix(kBullet.size());
    const auto head = list_head(line);
    if (is_item) {
      auto path = open_.back().path;
      if (--open_.back().left == 0) open_.pop_back();
      if (head)
        open_.push_back({path + head->subject, head->count});
      else
        blocks_.back().faults.push_back(path.append(line));
    } else if (head) {
      open_ = {{"", head->count}};
      blocks_.push_back({head->subject, {}});
    } else if (blocks_.empty() || blocks_.back().faults.empty()) {
      blocks_.push_back({std::string(line), {}});
      open_.clear();
    } else if (!line.empty()) {
      blocks_.back().faults.back().append("\n").append(line);
    }
  }

  std::string text() const {
    std::string out;
    for (const auto& [lead, faults] : blocks_) {
      const bool is_first = &lead == &blocks_.front().lead;
      if (faults.empty() || (faults.size() == 1 && (is_first || !lead.empty()))) {
        out += lead + (faults.empty() ? "" : faults.front()) + "\n";
        continue;
      }
      if (!lead.empty()) out += lead.substr(0, lead.size() - 1) + "\n";
      for (const auto& fault : faults) out += "  * " + fault + "\n";
    }
    out.pop_back();
    return out;
  }

 private:
  struct OpenList {
    std::string path;
    std::size_t left = 0;
  };
  // A line, with the faults of the list that it begins.
  struct Block {
    std::string lead;
    std::vector<std::string> faults;
  };
  std::vector<OpenList> open_;
  std::vector<Block> blocks_;
};

}  // namespace

std::string readable_error(std::string_view text) {
  const auto plain = without_status_codes(std::string(text));
  if (plain.empty()) return "";
  FaultLister lister;
  for (const auto line : core::ascii::split(plain, '\n')) lister.take(line);
  return lister.text();
}

}  // namespace cli
