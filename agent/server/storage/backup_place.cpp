// SPDX-License-Identifier: MPL-2.0
#include "agent/server/storage/backup_place.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "core/base/digests/digest.h"
#include "core/base/digests/digest_stream.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/url_login.h"
#include "net/http/client/s3.h"
#include "net/http/client/transfer.h"
#include "net/http/target.h"
#include "net/uv/loop.h"

namespace agent::server {
namespace {

core::Result<core::Bytes> backup_piece(const BackupContent& content, std::uint64_t at) {
  if (at >= content.bytes) return core::Bytes();
  return content.read(at, std::min<std::uint64_t>(core::limits::kMiB, content.bytes - at));
}

BackupPlace::Sink into_hash(core::Sha256& hash) {
  return [&hash](core::ByteView piece) {
    hash.add(piece);
    return core::ok_status();
  };
}

core::Status check_read_back(core::Sha256& read, const BackupContent& content, const std::string& where) {
  if (read.take() == content.sha256) return core::ok_status();
  return core::Error{
      core::Errc::corrupt,
      where + ": verification failed: the backup that was read back differs from the one written"};
}

class BackupDirectory final : public BackupPlace {
 public:
  BackupDirectory(store::Env& env, std::string path) : env_(env), path_(std::move(path)) {}

  core::Result<std::string> put(const std::string& name, const BackupContent& content) override {
    // The temporary file has one name for each cluster or blob, so that crashes do not pile up files.
    const auto unfinished = path_ + "/." + name.substr(0, name.rfind('-')) + ".unfinished";
    TRY(env_.make_directories(path_));
    if (content.reserve > 0)
      if (const auto free = env_.free_bytes(path_); free.ok() && *free < content.bytes + content.reserve)
        return core::Error{core::Errc::no_space, path_ + " would have less than " +
                                                     std::to_string(content.reserve / core::limits::kMiB) +
                                                     " MiB free"};
    if (const auto copied = copy(content, unfinished); !copied.ok()) {
      (void)env_.remove(unfinished);
      return copied.error();
    }
    TRY(env_.rename(unfinished, path_ + "/" + name));
    TRY(env_.sync_directory(path_));
    return path_ + "/" + name;
  }
  core::Result<std::vector<std::string>> list(const std::string&) override { return env_.list(path_); }
  core::Status remove(const std::string& name) override { return env_.remove(path_ + "/" + name); }
  core::Status get(const std::string& name, const Sink& sink) override {
    return read_file(path_ + "/" + name, sink);
  }

 private:
  core::Status read_file(const std::string& path, const Sink& sink) {
    TRY(const auto file, env_.open(path, store::Open::read));
    TRY(const auto size, file->size());
    for (std::uint64_t at = 0; at < size; at += core::limits::kMiB) {
      TRY(const auto piece, file->read_exactly(at, std::min<std::uint64_t>(core::limits::kMiB, size - at)));
      TRY(sink(piece));
    }
    return core::ok_status();
  }

  core::Status copy(const BackupContent& content, const std::string& path) {
    TRY(auto file, env_.open(path, store::Open::replace));
    for (std::uint64_t at = 0; at < content.bytes; at += core::limits::kMiB) {
      TRY(const auto piece, backup_piece(content, at));
      TRY(file->write_at(at, piece));
    }
    TRY(file->sync());
    TRY(file->close());
    core::Sha256 read;
    TRY(read_file(path, into_hash(read)));
    return check_read_back(read, content, path);
  }

  store::Env& env_;
  std::string path_;
};

std::string or_variable(const std::string& given, const char* variable) {
  const char* value = ::getenv(variable);
  return !given.empty() || value == nullptr ? given : value;
}

// The texts of all elements of that name in one of S3's answers.
std::vector<std::string> xml_elements(std::string_view xml, const std::string& name) {
  std::vector<std::string> out;
  for (std::size_t at = 0; (at = xml.find("<" + name + ">", at)) != xml.npos;) {
    at += name.size() + 2;
    out.emplace_back(xml.substr(at, xml.find('<', at) - at));
  }
  return out;
}

class BackupBucket final : public BackupPlace {
 public:
  explicit BackupBucket(const core::server::BackupPlan& plan)
      : keys_{or_variable(plan.s3_region, "AWS_REGION"), or_variable(plan.s3_access_key, "AWS_ACCESS_KEY_ID"),
              or_variable(plan.s3_secret_key, "AWS_SECRET_ACCESS_KEY")},
        token_(plan.s3_access_key.empty() ? or_variable("", "AWS_SESSION_TOKEN") : "") {
    keys_.region = or_variable(keys_.region, "AWS_DEFAULT_REGION");
    if (keys_.region.empty()) keys_.region = "us-east-1";
    const auto place = core::ascii::trim(std::string_view(plan.path).substr(5), "/");
    bucket_ = place.substr(0, place.find('/'));
    if (place.size() > bucket_.size()) folder_ = std::string(place.substr(bucket_.size() + 1)) + "/";
    url_ = (plan.s3_endpoint.empty() ? "https://s3." + keys_.region + ".amazonaws.com"
                                     : std::string(core::ascii::trim(plan.s3_endpoint, "/"))) +
           "/" + bucket_;
  }

  core::Result<std::string> put(const std::string& name, const BackupContent& content) override {
    TRY(send(net::http::Method::put, object(name), {}, &content));
    core::Sha256 read;
    TRY(send(net::http::Method::get, object(name), into_hash(read)));
    const auto where = "s3://" + bucket_ + "/" + folder_ + name;
    TRY(check_read_back(read, content, where));
    return where;
  }
  core::Status get(const std::string& name, const Sink& sink) override {
    return send(net::http::Method::get, object(name), sink);
  }
  core::Result<std::vector<std::string>> list(const std::string& prefix) override {
    const auto query = "?list-type=2&delimiter=%2F&prefix=" + net::http::percent_encode(folder_ + prefix);
    std::vector<std::string> names;
    for (std::string page;;) {
      std::string xml;
      TRY(send(net::http::Method::get, query + page, [&](core::ByteView piece) {
        xml.append(piece);
        return core::ok_status();
      }));
      for (auto& name : xml_elements(xml, "Key")) names.push_back(std::move(name));
      const auto tokens = xml_elements(xml, "NextContinuationToken");
      if (tokens.empty() || tokens.front().empty()) break;
      const auto next = "&continuation-token=" + net::http::percent_encode(tokens.front());
      if (std::exchange(page, next) == next)
        return core::Error{core::Errc::rejected, origin() + " repeats a page of its list of objects"};
    }
    for (auto& name : names) name.erase(0, name.rfind('/') + 1);
    return names;
  }
  core::Status remove(const std::string& name) override {
    return send(net::http::Method::delete_, object(name));
  }

 private:
  std::string origin() const { return core::with_origins_only(url_); }

  std::string object(const std::string& name) const {
    return "/" + net::http::percent_encode(folder_ + name, true);
  }

  core::Status send(net::http::Method method, const std::string& rest, const Sink& take = {},
                    const BackupContent* body = nullptr) const {
    if (keys_.id.empty() || keys_.secret.empty())
      return core::invalid(
          "S3 needs s3_access_key and s3_secret_key, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    TRY(const auto where, net::http::parse_location(url_ + rest));
    auto request = net::http::request_for(where, method);
    if (where.https) {
      TRY(request.tls, net::tls::Context::of_client({}));
    }
    if (body != nullptr) {
      request.more_bytes = body->bytes;
      // After a failed read the body is short, which ends the request.
      request.more = [body, at = std::uint64_t{0}]() mutable {
        auto piece = backup_piece(*body, std::exchange(at, at + core::limits::kMiB));
        return piece.ok() ? std::move(*piece) : core::Bytes();
      };
    }
    if (!token_.empty()) request.headers.set("x-amz-security-token", token_);
    net::http::sign_for_s3(request, keys_, body != nullptr ? body->sha256 : core::sha256(""),
                           net::uv::Loop().wall());
    const auto response = net::http::transfer(
        where, std::move(request),
        [&](const auto&, core::ByteView piece) { return take ? take(piece) : core::ok_status(); });
    if (!response.ok()) return core::within(origin(), response.error());
    if (response->status / 100 == 2) return core::ok_status();
    if (const auto wrong = net::http::wrong_s3_region(*response, keys_.region); !wrong.empty())
      return core::Error{core::Errc::rejected,
                         origin() + ": " + wrong + ", or s3_region in a snapshot_schedule"};
    const auto reported = xml_elements(response->body.text(), "Message");
    return core::Error{core::Errc::rejected,
                       origin() + " answers " + std::to_string(response->status) +
                           (reported.empty() ? "" : ": " + reported.front().substr(0, 200))};
  }

  net::http::S3Keys keys_;
  std::string token_, bucket_, folder_, url_;
};

}  // namespace

BackupContent BackupContent::of(const SavedState& state) {
  return {state.bytes, state.sha256,
          [&state](std::uint64_t at, std::size_t size) { return state.file->read_exactly(at, size); }};
}

BackupContent BackupContent::of(core::ByteView bytes) {
  return {bytes.size(), core::sha256(bytes),
          [bytes](std::uint64_t at, std::size_t size) { return core::Bytes(bytes.substr(at, size)); }};
}

std::unique_ptr<BackupPlace> backup_place(store::Env& env, core::server::BackupPlan plan) {
  if (plan.path.starts_with("s3://")) return std::make_unique<BackupBucket>(plan);
  return std::make_unique<BackupDirectory>(env, std::move(plan.path));
}

}  // namespace agent::server
