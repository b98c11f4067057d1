// SPDX-License-Identifier: MPL-2.0
// The images that a node keeps for containers without an engine.
#include <string>
#include <utility>
#include <vector>

#include "cli/call.h"
#include "cli/commands.h"
#include "core/oci/collection.h"

namespace cli {
namespace {

core::Result<int> node_images(Call& call) {
  const bool prune = call.has("prune");
  const auto* const failing = prune ? "Error removing images" : "Error listing images";
  Api::Parameters parameters;
  if (!call.words.empty()) {
    TRY(auto node, call.resolve("Error querying node", kNodes, call.words[0]));
    parameters.emplace_back("node_id", std::move(node));
  }
  TRY(const auto reply, prune ? call.put(failing, "/v1/client/images/prune", "", parameters)
                              : call.get(failing, "/v1/client/images", parameters));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto images, call.shown<std::vector<core::oci::ListedImage>>(failing, reply.body.root()));
  std::vector<Row> rows{{prune ? "Removed" : "Name", "Digest", "Size", "Last Used"}};
  for (const auto& image : images)
    rows.push_back({image.name, call.has("verbose") ? image.digest : image.digest.substr(0, 19),
                    size_text(image.bytes), image.in_use ? "in use" : call.time(image.last_used.at)});
  call.out(!images.empty() ? call.table(std::move(rows)) : prune ? "No image is unused" : "No images");
  return 0;
}

}  // namespace

Commands node_images_commands() {
  return {{{"node images",
            "Lists or removes the container images of a node",
            {"[node]"},
            {flag("prune", "Removes the images that no task uses."), kVerbose, kJson, kTemplate},
            "Lists the container images that a node stores for its built-in container runtime. The default "
            "node is the agent's node. A size includes the layers that the image shares with others."},
           node_images}};
}

}  // namespace cli
