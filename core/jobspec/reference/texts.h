// SPDX-License-Identifier: MPL-2.0
// The hand-written part of the job file reference: meanings, defaults and examples. The decoders supply the
// keys, their types and the nesting of blocks (reference.h).
//
// Texts are Markdown with code spans and links only. "\n\n" separates paragraphs.
#pragma once

#include <initializer_list>
#include <span>
#include <string_view>

namespace core::jobspec::reference {

// The block whose content an example is.
enum class Place { file, job, group, task };

// Several blocks may share an example.
struct Example {
  Place place = Place::file;
  std::string_view text;  // begins with a newline; empty for blocks that are refused
};

struct KeyText {
  std::string_view name;
  // Tests compare these forms with the decoders: "`50`", "`2`; batch: `3`", "required", and "" for no value.
  // Other words describe a default that is chosen later, by a server or a node.
  std::string_view fallback;
  std::string_view meaning;
};

struct BlockText {
  // The end of the block's path: "port", or "gateway.proxy" where blocks of one name differ. The longest
  // match describes a block.
  std::string_view name;
  std::string_view about;
  Example example;
  std::initializer_list<KeyText> keys;
};

struct TopicText {
  struct Entry {
    std::string_view name, meaning;
  };
  std::string_view name;
  std::string_view about;
  Example example;
  std::string_view heading;  // of the entries' names
  std::initializer_list<Entry> entries;
};

// Each table is built at its first use, so that it takes no memory in agents and supervisors.
std::span<const BlockText> job_blocks();
std::span<const BlockText> group_blocks();
std::span<const BlockText> task_blocks();
std::span<const BlockText> service_blocks();
std::span<const TopicText> topics();

}  // namespace core::jobspec::reference
