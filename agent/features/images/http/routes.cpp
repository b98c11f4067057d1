// SPDX-License-Identifier: MPL-2.0
// The routes of the feature `images`.
#include "agent/features/images/http/images.h"
#include "agent/http/feature_table.h"

namespace agent::http {
namespace {

constexpr Route kImagesRoutes[] = {
    {"/v1/client/images/lookup", kWrite, Right::submit_job, look_up_node_image, "node_id", For::node},
    {"/v1/client/images/missing", kWrite, Right::submit_job, find_missing_blobs, "node_id", For::node},
    {"/v1/client/images/blob", kWrite, Right::submit_job, write_image_blob, "node_id digest size offset gzip",
     For::node},
    {"/v1/client/images/blob", kGet, Right::none, read_image_blob, "digest offset length", For::node},
    {"/v1/images", kGet, Right::read_job, list_pushed_images, "", For::server},
    {"/v1/images", kWrite, Right::submit_job, push_image, "", For::server},
    {"/v1/images/attachment-secret", kWrite, Right::submit_job, read_attachment_secret, "", For::server},
    {"/v1/images/budget", kGet, Right::operator_read, read_image_budget, "", For::server},
    {"/v1/images/budget", kWrite, Right::operator_write, set_image_budget, "bytes", For::server},
    {"/v1/images/kept", kGet, Right::read_job, list_kept_images, "", For::server},
    {"/v1/images/lookup", kWrite, Right::submit_job, look_up_image, "", For::server},
    {"/v1/images/plan", kWrite, Right::submit_job, plan_image_push, "", For::server},
    {"/v1/image", kGet, Right::read_job, read_pushed_image, "name", For::server},
    {"/v1/image", kDelete, Right::submit_job, delete_pushed_image, "name force", For::server},
    {"/v1/registry/logins", kGet, Right::read_job, list_registry_logins, "", For::server},
    {"/v1/registry/login", kWrite, Right::submit_job, store_registry_login, "registry", For::server},
    {"/v1/registry/login", kDelete, Right::submit_job, delete_registry_login, "registry", For::server},
};

}  // namespace

extern const FeatureTable kImagesHttpTable{.routes = kImagesRoutes};

}  // namespace agent::http
