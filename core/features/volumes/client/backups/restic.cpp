// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/backups/restic.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::client::backups {
namespace {

constexpr std::string_view kAmazon = "https://s3.amazonaws.com";
constexpr std::int64_t kResticMissedFiles = 3, kResticWrongPassword = 12;  // the latter from 0.17.1 on
constexpr std::size_t kResticErrorBytes = 600;

struct ListedSnapshot {
  std::string id, time;
  std::vector<std::string> tags;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("id", &ListedSnapshot::id);
    visit("time", &ListedSnapshot::time);
    visit("tags", &ListedSnapshot::tags);
  }
};
struct ResticMessage {
  std::string type, snapshot, message, item;
  std::uint64_t bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("message_type", &ResticMessage::type);
    visit("snapshot_id", &ResticMessage::snapshot);
    visit("message", &ResticMessage::message);
    visit("item", &ResticMessage::item);
    visit("total_bytes_processed", &ResticMessage::bytes);
  }
};

std::string tags_of(const Work& work) {
  const auto& order = *work.order;
  return std::string("nomad,kind=") + (work.step == Step::dump ? "dump" : "files") +
         ",volume=" + order.volume.id + ",run=" + order.run.id +
         ",time=" + std::to_string(order.run.started.at.ns);
}

model::VolumeBackup tagged_backup(const ListedSnapshot& snapshot) {
  model::VolumeBackup out{.id = snapshot.id};
  for (const std::string_view tag : snapshot.tags) {
    const auto key = tag.substr(0, tag.find('=')), value = tag.substr(std::min(key.size() + 1, tag.size()));
    if (key == "complete") out.complete = true;
    if (key == "kind") out.kind = from_word<model::BackupKind>(value).value_or(out.kind);
    if (key == "volume") out.volume = value;
    if (key == "run") out.run = value;
    if (key == "time") out.time = {WallTime{parse_integer<std::int64_t>(value).value_or(0)}};
    if (key == "bytes") out.bytes = parse_integer<std::uint64_t>(value).value_or(0);
  }
  return out;
}

// With --json, some lines are objects.
Error restic_failure(const ResticEnd& end) {
  std::string text;
  for (const auto line : ascii::fields(end.errors, "\n")) {
    const auto parsed = from_json<ResticMessage>(line);
    const auto said = !parsed.ok()           ? std::string(ascii::trim(line))
                      : parsed->item.empty() ? parsed->message
                                             : "cannot read " + parsed->item;
    if (!said.empty() && text.size() < kResticErrorBytes) text += (text.empty() ? "" : "; ") + said;
  }
  return {Errc::io, "restic ended with code " + std::to_string(end.code) + (text.empty() ? "" : ": ") +
                        text.substr(0, kResticErrorBytes)};
}

Snapshots summarized(const Work& work, const std::string& output) {
  for (const auto line : ascii::fields(output, "\n")) {
    const auto parsed = from_json<ResticMessage>(line);
    if (!parsed.ok() || parsed->type != "summary" || parsed->snapshot.empty()) continue;
    return {{.id = parsed->snapshot,
             .time = work.order->run.started,
             .kind = work.step == Step::dump ? model::BackupKind::dump : model::BackupKind::files,
             .bytes = parsed->bytes,
             .volume = work.order->volume.id,
             .run = work.order->run.id}};
  }
  return {};
}

std::string as_pattern(const std::string& name) {
  std::string out;
  for (const char c : name)
    out +=
        std::string_view("*?[]\\").find(c) == std::string_view::npos ? std::string{c} : std::string{'\\', c};
  return out;
}

// restic takes a pattern. For a path that it would misread, the whole backup is fetched.
bool is_plain_pattern(const std::string& path) {
  return !path.empty() && path.find_first_of("*?[]\\!$") == path.npos && path.back() != ' ';
}

}  // namespace

Result<model::BackupPlace> place_at_endpoint(const std::string& to, std::string_view endpoint) {
  TRY(auto place, model::parse_backup_place(to));
  if (!to.starts_with("s3://") || endpoint.empty()) return place;
  auto moved = model::parse_backup_place("s3:" + std::string(ascii::trim(endpoint, "/")) + "/" + place.path);
  if (moved.ok() && moved->path == place.path) return moved;
  return invalid(R"(AWS_ENDPOINT_URL must be like "https://host:port")");
}

std::string signing_region(const model::BackupPlace& place, const std::string& region) {
  const auto plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; };
  if (!region.empty() && std::ranges::all_of(region, plain)) return region;
  const auto labels = ascii::fields(place.endpoint, ".");
  const bool named =
      labels.size() == 4 && place.endpoint.ends_with(".amazonaws.com");  // s3.REGION.amazonaws.com
  return named ? std::string(labels[1]) : "us-east-1";
}

std::string bucket_url(const model::BackupPlace& place, const std::string& region) {
  return (place.endpoint == kAmazon ? "https://s3." + signing_region(place, region) + ".amazonaws.com"
                                    : place.endpoint) +
         "/" + place.path;
}

std::string repository_address(const model::BackupPlace& place, const model::DynamicHostVolume& volume,
                               const std::string& region) {
  return (place.is_s3() ? "s3:" + bucket_url(place, region) : place.path) + "/" +
         model::repository_name(volume.ns, volume.name);
}

std::vector<std::string> restic_arguments(const Work& work, const ResticPaths& paths) {
  const auto& backup = work.order->run.backup;
  std::vector<std::string> words;
  const auto add = [&](std::initializer_list<std::string> more) { words.insert(words.end(), more); };
  switch (work.step) {
    case Step::list:
      return {"snapshots", "--no-lock", "--json", "--tag", "nomad"};
    case Step::init:
      return {"init"};
    case Step::unlock:
      if (work.order->interrupted || work.order->run.takes_over) return {"unlock", "--remove-all"};
      return {"unlock"};
    case Step::check:
      return {"check", "--with-cache",
              "--read-data-subset=" + std::to_string(work.order->parts_read % work.parts + 1) + "/" +
                  std::to_string(work.parts)};
    case Step::dump:
      return {"backup", "--json", "--quiet", "--tag", tags_of(work), "--stdin", "--stdin-filename", "dump"};
    case Step::first_pass:
    case Step::last_pass:
      add({"backup", "--json", "--quiet", "--tag", tags_of(work), "--exclude",
           as_pattern(paths.source) + "/" + kWorkplacesInVolume});
      if (!work.snapshots.empty()) add({"--parent", work.snapshots.front()});
      add({"--", paths.source});
      return words;
    case Step::fetch:
      if (backup.kind == model::BackupKind::dump) return {"dump", "--no-lock", "--", backup.id, "/dump"};
      add({"restore", "--no-lock", "--verify", "--target", paths.target});
      if (paths.sparse) add({"--sparse"});
      if (const auto& extracts = work.order->run.extracts; extracts && is_plain_pattern(extracts->path))
        add({"--include", "/*/" + extracts->path});
      add({"--", backup.id});
      return words;
    case Step::mark:
      add({"tag", "--add", "complete,bytes=" + std::to_string(work.bytes), "--"});
      break;
    case Step::forget:
      if (work.snapshots.empty()) return {"prune"};
      add({"forget", "--prune", "--cleanup-cache", "--"});
      break;
    default:
      UNREACHABLE();
  }
  ASSERT(!work.snapshots.empty());  // without one, `tag` would mark all
  words.insert(words.end(), work.snapshots.begin(), work.snapshots.end());
  return words;
}

Result<Response> restic_result(const Work& work, const ResticEnd& end) {
  const bool saves = work.step == Step::first_pass || work.step == Step::last_pass || work.step == Step::dump;
  if (end.code == kResticWrongPassword ||
      (end.code != 0 && end.errors.find("wrong password") != std::string::npos))
    return Error{Errc::denied, "the password does not open the repository"};
  if (end.code != 0 && !(work.step == Step::first_pass && end.code == kResticMissedFiles))
    return restic_failure(end);
  if (saves) return Response(summarized(work, end.output));
  if (work.step != Step::list) return Response();
  const auto listed = from_json<std::vector<ListedSnapshot>>(
      ascii::trim(end.output) == "null" ? std::string_view("[]") : std::string_view(end.output),
      {.bytes = end.output.size()});
  if (!listed.ok()) return within("the snapshots that restic lists", listed.error());
  Snapshots out;
  for (const auto& one : *listed) {
    out.push_back(tagged_backup(one));
    if (const auto time = parse_rfc3339(one.time); time.ok()) out.back().last_pass = {*time};
  }
  return Response(std::move(out));
}

std::size_t retries_in(std::string_view errors) {
  return static_cast<std::size_t>(
      std::ranges::count_if(ascii::fields(errors, "\n"),
                            [](std::string_view line) { return line.find("retrying after") != line.npos; }));
}

Result<bool> restic_has_sparse(std::string_view version) {
  const auto parts = ascii::fields(version, " .");  // "restic 0.14.0 compiled with ..."
  const auto major = parts.size() > 2 ? parse_integer<unsigned>(parts[1]) : std::nullopt;
  const auto minor = parts.size() > 2 ? parse_integer<unsigned>(parts[2]) : std::nullopt;
  if (!major || !minor) return false;
  if (*major == 0 && *minor < 14) return Error{Errc::unsupported, "backups need restic 0.14 or later"};
  return *major > 0 || *minor >= 15;
}

}  // namespace core::client::backups
