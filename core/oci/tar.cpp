// SPDX-License-Identifier: MPL-2.0
#include "core/oci/tar.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::oci {
namespace {

constexpr std::size_t kTarBlock = 512, kTarTypeAt = 156;
constexpr std::string_view kTarAttribute = "SCHILY.xattr.";

Error bad_tar(const std::string& why) { return {Errc::corrupt, "the archive is damaged: " + why}; }

std::string tar_text(std::string_view field) { return std::string(field.substr(0, field.find('\0'))); }

// Octal, or in base 256 if the first bit is set.
Result<std::int64_t> tar_number(std::string_view header, std::size_t at, std::size_t size) {
  auto field = header.substr(at, size);
  std::uint64_t out = 0;
  if (const auto first = static_cast<unsigned char>(field[0]); (first & 0x80) != 0) {
    const unsigned flip = (first & 0x40) != 0 ? 0xff : 0;
    for (std::size_t i = 0; i < size; ++i) {
      if (out >> 55 != 0) return bad_tar("a number is too large");
      out = out << 8 | ((static_cast<unsigned char>(field[i]) ^ flip) & (i == 0 ? 0x7f : 0xff));
    }
    return static_cast<std::int64_t>(flip != 0 ? ~out : out);
  }
  constexpr std::string_view kFill(" \0", 2);
  field = field.substr(0, field.find_last_not_of(kFill) + 1);
  field.remove_prefix(std::min(field.find_first_not_of(kFill), field.size()));
  for (const char c : field.substr(0, field.find('\0'))) {
    if (c < '0' || c > '7') return bad_tar("a header has no number where one is expected");
    out = out << 3 | static_cast<unsigned>(c - '0');
  }
  return static_cast<std::int64_t>(out);
}

// Old programs add the bytes with a sign.
bool has_tar_checksum(std::string_view header) {
  std::int64_t plain = 0, with_sign = 0;
  for (std::size_t i = 0; i < kTarBlock; ++i) {
    const int byte = i >= 148 && i < kTarTypeAt ? ' ' : static_cast<unsigned char>(header[i]);
    plain += byte;
    with_sign += byte < 128 ? byte : byte - 256;
  }
  const auto given = tar_number(header, 148, 8);
  return given.ok() && (*given == plain || *given == with_sign);
}

Result<std::int64_t> pax_number(std::string_view text) {
  if (const auto number = parse_integer<std::int64_t>(text)) return *number;
  return bad_tar(quoted(text.substr(0, 40)) + " is not a number");
}

Result<TarEntry::Time> pax_time(std::string_view text) {
  const auto dot = std::min(text.find('.'), text.size());
  TRY(const auto seconds, pax_number(text.substr(0, dot)));
  auto fraction = std::string(text.substr(std::min(dot + 1, text.size())));
  fraction.resize(9, '0');
  return TarEntry::Time{seconds, parse_integer<std::uint32_t>(fraction).value_or(0)};
}

// Each is "<length> <key>=<value>\n". The oldest form of sparse files repeats two keys, which are joined to a
// map.
Result<std::map<std::string, std::string>> pax_records(std::string_view text) {
  std::map<std::string, std::string> out;
  while (!text.empty()) {
    const auto space = text.find(' '), equals = text.find('=');
    const auto length = parse_integer<std::size_t>(text.substr(0, space)).value_or(0);
    if (length > text.size() || equals >= length || space >= equals || text[length - 1] != '\n')
      return bad_tar("an extended header cannot be read");
    const std::string key(text.substr(space + 1, equals - space - 1)),
        value(text.substr(equals + 1, length - equals - 2));
    if (key == "GNU.sparse.offset" || key == "GNU.sparse.numbytes")
      out["GNU.sparse.map"] += value + ",";
    else if (!value.empty() || key.starts_with(kTarAttribute))
      out[key] = value;
    text.remove_prefix(length);
  }
  return out;
}

Result<TarEntry::Type> tar_type(char flag, const std::string& name) {
  using Type = TarEntry::Type;
  constexpr Type kByDigit[] = {
      Type::file,         Type::hard_link, Type::symbolic_link, Type::character_device,
      Type::block_device, Type::directory, Type::fifo,          Type::file};
  if (flag == '\0') return name.ends_with('/') ? Type::directory : Type::file;
  if (flag == 'S') return Type::file;
  if (flag >= '0' && flag <= '7') return kByDigit[flag - '0'];
  return bad_tar("entry " + quoted(name) + " has an unknown type");
}

Result<TarEntry> plain_tar_entry(std::string_view header) {
  TarEntry out;
  out.name = tar_text(header.substr(0, 100));
  out.link = tar_text(header.substr(157, 100));
  TRY(out.mode, tar_number(header, 100, 8));
  TRY(out.uid, tar_number(header, 108, 8));
  TRY(out.gid, tar_number(header, 116, 8));
  TRY(out.modified.seconds, tar_number(header, 136, 12));
  if (header.substr(257, 5) != "ustar") return out;
  TRY(out.device_major, tar_number(header, 329, 8));
  TRY(out.device_minor, tar_number(header, 337, 8));
  // GNU has two times where the others have a prefix, but Go before 1.8 wrote a prefix there too.
  if (header[262] == ' ' && tar_number(header, 345, 12).ok() && tar_number(header, 357, 12).ok()) return out;
  const bool is_star = header.substr(508, 3) == "tar";
  if (const auto prefix = tar_text(header.substr(345, is_star ? 131 : 155)); !prefix.empty())
    out.name = prefix + "/" + out.name;
  return out;
}

Status apply_pax(const std::map<std::string, std::string>& records, TarEntry& entry, std::int64_t& stored) {
  for (const auto& [key, value] : records) {
    if (key == "path") entry.name = value;
    if (key == "linkpath") entry.link = value;
    if (key.starts_with(kTarAttribute)) entry.attributes[key.substr(kTarAttribute.size())] = value;
    if (key == "uid" || key == "gid" || key == "size") {
      TRY(const auto number, pax_number(value));
      (key == "uid" ? entry.uid : key == "gid" ? entry.gid : stored) = number;
    } else if (key == "mtime" || key == "atime") {
      TRY(const auto time, pax_time(value));
      (key == "mtime" ? entry.modified : entry.accessed) = time;
    }
  }
  if (const auto name = records.find("GNU.sparse.name"); name != records.end()) entry.name = name->second;
  if (stored < 0 || (entry.name + entry.link).find('\0') != std::string::npos)
    return bad_tar("an entry has no valid name or size");
  return ok_status();
}

// `map`: offsets and sizes in turn.
Status set_extents(TarEntry& entry, const std::vector<std::int64_t>& map, std::int64_t size,
                   std::uint64_t stored) {
  const auto bad = [&] { return bad_tar("the sparse file " + quoted(entry.name) + " has no valid map"); };
  if (size < 0 || map.size() % 2 != 0) return bad();
  entry.size = static_cast<std::uint64_t>(size);
  std::int64_t end = 0;
  for (std::size_t i = 0; i < map.size(); i += 2) {
    if (map[i] < end || map[i + 1] < 0 || map[i + 1] > size - map[i]) return bad();
    end = map[i] + map[i + 1];
    entry.extents.push_back({static_cast<std::uint64_t>(map[i]), static_cast<std::uint64_t>(map[i + 1])});
    stored -= entry.extents.back().size;
  }
  return stored == 0 ? ok_status() : bad();
}

}  // namespace

Result<std::string> TarReader::take(std::size_t size) {
  std::string out;
  while (out.size() < size) {
    if (unread_.empty()) {
      TRY(unread_, input_());
      if (unread_.empty()) break;
    }
    const auto piece = unread_.substr(0, size - out.size());
    out += piece;
    unread_.remove_prefix(piece.size());
  }
  return out;
}

Result<std::string_view> TarReader::content(std::uint64_t size_max) {
  if (unread_.empty()) {
    TRY(unread_, input_());
  }
  const auto piece = unread_.substr(0, std::min(size_max, left_));
  if (piece.empty()) return bad_tar("it ends within a file");
  unread_.remove_prefix(piece.size());
  left_ -= piece.size();
  return piece;
}

void TarReader::begin_content(std::uint64_t size) {
  left_ = size;
  padding_ = (kTarBlock - size % kTarBlock) % kTarBlock;
}

Result<std::string> TarReader::read_content(std::uint64_t size) {
  if (size > limits::kMiB) return bad_tar("an extended header is too large");
  std::string out;
  while (out.size() < size) {
    TRY(const auto piece, content(size - out.size()));
    out += piece;
  }
  return out;
}

Result<std::string> TarReader::next_header() {
  while (left_ > 0) TRY(content(left_));
  TRY(take(std::exchange(padding_, 0)));
  TRY(auto header, take(kTarBlock));
  const auto is_blank = [](const std::string& block) {
    return block.find_first_not_of('\0') == std::string::npos;
  };
  if (is_blank(header)) {
    TRY(const auto second, take(kTarBlock));
    if (is_blank(second)) return std::string();
    return bad_tar("it goes on after an empty block");
  }
  if (header.size() < kTarBlock || !has_tar_checksum(header))
    return bad_tar("no tar header where one is expected");
  return header;
}

// Four entries are in the header, and 21 in each block that follows it.
Result<std::vector<std::int64_t>> TarReader::gnu_sparse_map(const std::string& header) {
  std::vector<std::int64_t> out;
  auto entries = header.substr(386, 4 * 24 + 1);
  for (std::size_t read = 0; read < limits::kMiB; read += kTarBlock) {
    for (std::size_t at = 0; at + 24 < entries.size() && entries[at] != '\0'; at += 24)
      for (const auto field : {at, at + 12}) {
        TRY(const auto number, tar_number(entries, field, 12));
        out.push_back(number);
      }
    if (entries.back() == '\0') return out;
    TRY(entries, take(kTarBlock));
    if (entries.size() < kTarBlock) break;
    entries.resize(21 * 24 + 1);
  }
  return bad_tar("the map of a sparse file does not end");
}

// The content begins with lines: the number of extents, then their offsets and sizes.
Result<std::vector<std::int64_t>> TarReader::leading_sparse_map() {
  std::vector<std::int64_t> out;
  std::string text;
  for (std::size_t read = 0; read < limits::kMiB; read += kTarBlock) {
    TRY(const auto block, read_content(kTarBlock));
    text += block;
    for (auto end = text.find('\n'); end != std::string::npos;
         text.erase(0, end + 1), end = text.find('\n')) {
      TRY(const auto number, pax_number(std::string_view(text).substr(0, end)));
      out.push_back(number);
      if (static_cast<std::int64_t>(out.size() - 1) / 2 == out[0])
        return std::vector(out.begin() + 1, out.end());
    }
  }
  return bad_tar("the map of a sparse file does not end");
}

Result<TarEntry> TarReader::entry_of(const std::string& header, const Records& records) {
  TRY(auto entry, plain_tar_entry(header));
  TRY(auto size, tar_number(header, 124, 12));
  TRY(apply_pax(records, entry, size));
  TRY(entry.type, tar_type(header[kTarTypeAt], entry.name));
  if (entry.type != TarEntry::Type::file) return entry;  // it has no content, whatever its size
  begin_content(static_cast<std::uint64_t>(size));
  const auto sparse = [&](const std::string& key) {
    const auto found = records.find("GNU.sparse." + key);
    return found == records.end() ? std::string() : found->second;
  };
  std::vector<std::int64_t> map{0, size};
  if (header[kTarTypeAt] == 'S') {
    TRY(map, gnu_sparse_map(header));
    TRY(size, tar_number(header, 483, 12));
  } else if (sparse("major") == "1") {
    TRY(map, leading_sparse_map());
    TRY(size, pax_number(sparse("realsize")));
  } else if (const auto list = sparse("map"); !list.empty()) {
    map.clear();
    for (const auto word : ascii::fields(list, ","))
      map.push_back(parse_integer<std::int64_t>(word).value_or(-1));
    TRY(size, pax_number(sparse("size").empty() ? sparse("realsize") : sparse("size")));
  }
  TRY(set_extents(entry, map, size, left_));
  return entry;
}

Result<std::optional<TarEntry>> TarReader::next() {
  for (Records records, long_names;;) {
    TRY(const auto header, next_header());
    if (header.empty()) return std::optional<TarEntry>();
    const char flag = header[kTarTypeAt];
    if (std::string_view("xgLK").find(flag) == std::string_view::npos) {
      long_names.merge(records);
      TRY(auto entry, entry_of(header, long_names));
      return std::optional(std::move(entry));
    }
    TRY(const auto size, tar_number(header, 124, 12));
    begin_content(static_cast<std::uint64_t>(size));
    TRY(const auto text, read_content(left_));
    if (flag == 'x') {
      TRY(records, pax_records(text));
    } else if (flag != 'g') {  // global records do not apply to the entries
      long_names[flag == 'L' ? "path" : "linkpath"] = tar_text(text);
    }
  }
}

}  // namespace core::oci
