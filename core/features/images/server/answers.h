// SPDX-License-Identifier: MPL-2.0
// The responses to nodes and users about pushed and kept images. A node learns only of the images that it has
// to keep or to run, and of the logins that its tasks need.
#pragma once

#include "core/features/images/model/kept_image.h"
#include "core/features/images/model/node_api.h"
#include "core/features/images/model/user_api.h"
#include "core/model/view.h"

namespace core::server {

model::ListedNodeImages images_on(const model::StateView& view, const NodeId& node);
// Errc::not_found if the image does not exist, or if the node neither keeps nor runs it.
Result<model::LocatedImage> locate_image(const model::StateView& view, const model::ImageKey& key,
                                         const NodeId& node);
// The variable with the login; unset if there is none, or the allocation has no image from that registry.
Result<std::optional<model::VariableKey>> login_variable(const model::StateView& view,
                                                         const model::FetchRegistryLogin& asked);

model::ShownImage shown_image(const model::StateView& view, const model::PushedImage& image);

// The content of the copy that the allocation's namespace has for the node's architecture. Errc::not_found if
// there is none, or if no task of the allocation has that image.
Result<model::ImageKey> find_kept_image(const model::StateView& view, const model::FindKeptImage& asked);
model::ShownKeptImage shown_kept_image(const model::StateView& view, const model::KeptImage& image);
model::ShownImageBudget shown_image_budget(const model::StateView& view);
// True if a node that is up has the kept image, or is getting it.
bool has_usable_copy(const model::StateView& view, const model::KeptImage& image);

}  // namespace core::server
