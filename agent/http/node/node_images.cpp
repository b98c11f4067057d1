// SPDX-License-Identifier: MPL-2.0
// /v1/client/images: the images that a node keeps for containers without an engine.
#include "agent/client/drivers/oci/images/image_store.h"
#include "agent/http/other_node.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"

namespace agent::http {
namespace {

void answer_images(const Call& call, core::Result<client::images::ImageStore::Listing> images) {
  if (!images.ok())
    return call.fail(images.error().code == core::Errc::busy ? 409 : 500, images.error().detail);
  // The name of an image says what a job runs.
  const auto readable = [&](const std::string& ns) { return may(call.asker(), Right::read_job, ns); };
  if (!call.asker().free())
    std::erase_if(*images,
                  [&](const auto& image) { return std::ranges::none_of(image.namespaces, readable); });
  call.ok(images->empty() ? "[]" : core::to_json(*images));
}

}  // namespace

void list_node_images(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) {
    auto* const store = own.node.image_store();
    answer_images(call, store != nullptr ? store->list() : client::images::ImageStore::Listing());
  });
}

void prune_node_images(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) {
    auto* const store = own.node.image_store();
    if (store == nullptr) return answer_images(call, client::images::ImageStore::Listing());
    store->prune([call](const auto& removed) { answer_images(call, removed); });
  });
}

}  // namespace agent::http
