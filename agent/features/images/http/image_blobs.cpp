// SPDX-License-Identifier: MPL-2.0
// /v1/client/images/missing and /blob: the blobs of pushed images on a node.
#include "agent/client/alloc_dir/alloc_data.h"
#include "agent/features/images/client/images_role.h"
#include "agent/features/images/http/images.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "core/base/limits/images.h"
#include "core/base/text/integer.h"
#include "core/features/images/model/user_api.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using client::images::DepotRole;
using DepotHandler = core::Status (*)(const Call&, DepotRole&, const std::string& ns);

core::Result<std::uint64_t> blob_number(const Call& call, const std::string& name) {
  const auto value = core::parse_integer<std::uint64_t>(call.request().query.get(name).value_or(""));
  if (value && *value <= core::limits::kPushedImageBytesMax) return *value;
  return core::invalid("the parameter " + name + " must be a number of bytes, at most 32 GiB");
}

core::Result<std::string> blob_digest(const Call& call) {
  std::string digest(call.request().query.get("digest").value_or(""));
  TRY(core::model::check_blob({digest}));
  return digest;
}

void run_on_depot(const Call& call, OwnNode& own, DepotHandler handle) {
  const auto ns = one_namespace(call);
  if (!ns.ok()) return call.fail(ns.error());
  auto* const role = client::find_role<client::images::ImagesRole>(own.node);
  if (role == nullptr) return call.fail(501, "this node keeps no pushed images");
  if (const auto begun = handle(call, role->depot(), *ns); !begun.ok()) call.fail(begun.error());
}

core::Status answer_missing_blobs(const Call& call, DepotRole& depot, const std::string& ns) {
  TRY(const auto content, body_as<core::model::ImageContent>(call));
  TRY(core::model::check_content(content));
  depot.missing(ns, content.blobs(), [call](const core::Result<core::client::depot::Missing>& missing) {
    if (!missing.ok()) return call.fail(missing.error());
    std::vector<core::model::BlobProgress> out;
    for (const auto& one : missing->blobs) out.push_back({one.blob.digest, one.offset});
    call.ok(out.empty() ? "[]" : core::to_json(out));
  });
  return core::ok_status();
}

core::Status store_blob_part(const Call& call, DepotRole& depot, const std::string& ns) {
  TRY(const auto digest, blob_digest(call));
  TRY(const auto size, blob_number(call, "size"));
  TRY(const auto offset, blob_number(call, "offset"));
  TRY(const bool gzipped, bool_parameter(call.request(), "gzip", false));
  depot.write(ns, {digest, size}, offset, call.request().body, gzipped,
              [call, digest](const core::Result<std::uint64_t>& stored) {
                if (stored.ok()) return call.ok(core::to_json(core::model::BlobProgress{digest, *stored}));
                const auto& error = stored.error();
                error.code == core::Errc::corrupt ? call.fail(400, error.detail) : call.fail(error);
              });
  return core::ok_status();
}

core::Status send_blob_part(const Call& call, DepotRole& depot, const std::string& ns) {
  TRY(const auto digest, blob_digest(call));
  TRY(const auto offset, blob_number(call, "offset"));
  TRY(const auto length, blob_number(call, "length"));
  depot.read(ns, digest, offset, std::min<std::uint64_t>(length, core::limits::kImagePieceBytesMax),
             [call](core::Result<core::Bytes> part) {
               if (!part.ok()) return call.fail(part.error());
               Response response;
               response.headers.set("Content-Type", "application/octet-stream");
               response.body = std::move(*part);
               call.send(std::move(response));
             });
  return core::ok_status();
}

}  // namespace

void find_missing_blobs(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) { run_on_depot(call, own, answer_missing_blobs); });
}

void write_image_blob(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) { run_on_depot(call, own, store_blob_part); });
}

// For other nodes, which have a token for this blob from the servers.
void read_image_blob(const Call& call) {
  auto* const own = call.api().own_node;
  const std::string digest(call.request().query.get("digest").value_or(""));
  if (own == nullptr ||
      !net::secure::same_secret(call.request().headers.find(client::kDataTokenHeader).value_or(""),
                                core::model::blob_token(own->node.node().secret_id, call.ns(), digest)))
    return call.fail(403, "Permission denied");
  run_on_depot(call, *own, send_blob_part);
}

}  // namespace agent::http
